// A web worker that runs jobs of the search for failures. Its first message lists the compiled modules, and the rest come from
// `SearchCoordinator`. If anything goes wrong, it responds with null, and the page does the jobs itself.
import init, { deliver_reading, pageImports, search_in_worker } from './potholes.js?v={{hash}}';

async function start([module, ...labs]) {
  pageImports.load = () => { throw new Error('the labs are not installed'); };
  const [exports, reading] = await Promise.all([
    init({ module_or_path: module }),
    fetch('reading.txt?v={{hash}}').then((response) => response.text()),
  ]);
  const main = { ...exports };
  for (const part of labs) Object.assign(main, (await WebAssembly.instantiate(part, { main })).exports);
  if (!deliver_reading(reading)) throw new Error('the reading matter is incomplete');
}

function handle(message) {
  if (typeof message !== 'string') return start(message);
  const response = search_in_worker(message);
  if (response !== undefined) postMessage(response);
}

let queue = Promise.resolve();
onmessage = ({ data }) => {
  queue = queue.then(() => handle(data)).catch(() => {
    postMessage(null);
    close();
  });
};
