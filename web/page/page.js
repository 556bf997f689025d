// The host page's script. It applies the theme, loads the app with a progress bar, reports missing browser features and crashes,
// and provides `window.potholes`. It is a classic script in the head, so that the theme is set before the first paint.
(() => {
  'use strict';

  const VERSION = '{{hash}}';
  const WASM_BYTES = Number('{{wasm_bytes}}');
  const TICK_MS = 300;
  const ADDRESS_MS = 500;
  const PROGRESS_MS = 150;
  const DOWNLOAD_TIMEOUT_MS = 60000;
  const PIECE_BYTES = 512 * 1024;
  // How many ticks to wait for the app to follow a history navigation. A frame can take seconds on a busy CPU.
  const LOOKS = 20;
  // Every worker reads every other worker's results, so more would gain little.
  const MAX_SEARCH_WORKERS = 12;
  const THEME_KEY = 'potholes.theme';
  const SAVED_KEY = 'potholes';
  const LAST_ADDRESS_KEY = 'potholes.address';
  // The number of consecutive starts that crashed. The app updates it too, and starts without the last run if it is set.
  const STOPS_KEY = 'potholes-stops';

  const root = document.documentElement;
  const at = (id) => document.getElementById(id);

  // Returns the page's whole URL with this fragment. The path alone will not do, because one that starts with // names a host.
  const urlWith = (hash) => location.href.split('#')[0] + (hash ? '#' + hash : '');

  // Returns the URL of the current view. Once the app runs, the address bar can lag behind it.
  let currentUrl = () => location.href;

  // A reload opens the address that the page had when the reload began, but the work is saved with the one that it had at the end.
  // Embedded pages share their tab's session storage, so they are left out.
  if (window === top) {
    const withSession = (use) => { try { return use(sessionStorage); } catch { return null; } };
    const last = withSession((storage) => storage.getItem(LAST_ADDRESS_KEY));
    if (last?.split('#')[0] === location.href.split('#')[0] && performance.getEntriesByType('navigation')[0]?.type === 'reload') {
      history.replaceState(history.state, '', last);
    }
    addEventListener('pageshow', () => withSession((storage) => storage.removeItem(LAST_ADDRESS_KEY)));
    addEventListener('pagehide', () => withSession((storage) => storage.setItem(LAST_ADDRESS_KEY, currentUrl())));
  }

  // Use the theme that the app used last. Otherwise the style sheet follows the system's.
  try {
    const theme = localStorage.getItem(THEME_KEY);
    if (theme === 'dark' || theme === 'light') root.dataset.theme = theme;
  } catch { /* storage may be forbidden; then the system's theme stands */ }

  function keepTheme(theme) {
    if (!theme || theme === root.dataset.theme) return;
    root.dataset.theme = theme;
    try { localStorage.setItem(THEME_KEY, theme); } catch { /* as above */ }
  }

  // A link can be in the query string, where a server can read it to make a chat preview. Move it to the fragment.
  if (location.search.startsWith('?r=')) {
    history.replaceState(history.state, '', location.href.split('?')[0] + '#' + location.search.slice(3));
  }

  // Shows one of the overlay sections above the canvas, or none.
  function show(id) {
    for (const section of document.querySelectorAll('section.over')) section.hidden = section.id !== id;
  }

  // Makes a link reload the page. The browser would not reload for a change of the fragment alone.
  function opensAnew(anchor, hash) {
    anchor.href = urlWith(hash);
    anchor.addEventListener('click', (event) => {
      if (event.ctrlKey || event.metaKey || event.shiftKey) return;
      event.preventDefault();
      history.replaceState(null, '', anchor.href);
      location.reload();
    });
  }

  // Tests for WebGL on the app's own canvas, so that the app reuses this context instead of creating a second one.
  function hasWebgl() {
    const canvas = at('app');
    // egui anti-aliases its own shapes (though not raw meshes) and paints back to front. The browser's default of 4x
    // multisampling and a depth buffer makes a frame two thirds slower without a GPU.
    const plain = { antialias: false, depth: false };
    try { return Boolean(canvas.getContext('webgl2', plain) || canvas.getContext('webgl', plain)); } catch { return false; }
  }

  // Tests for WebAssembly with SIMD, which the app needs, by compiling a one-function module that uses it. This also fails in
  // browsers that are too old to know the security policy's `wasm-unsafe-eval`.
  function hasWasm() {
    const module = [0, 97, 115, 109, 1, 0, 0, 0, 1, 5, 1, 96, 0, 1, 123, 3, 2, 1, 0, 10, 10, 1, 8, 0, 65, 0, 253, 15, 253, 98, 11];
    try { return Boolean(new WebAssembly.Module(new Uint8Array(module))); } catch { return false; }
  }

  // The app takes the canvas size in device pixels from `devicePixelContentBoxSize`, which is wrong when developer tools emulate
  // another screen. In that case, remove the property so that the app falls back to CSS pixels.
  function checkDevicePixels(canvas) {
    const offered = window.ResizeObserverEntry && 'devicePixelContentBoxSize' in ResizeObserverEntry.prototype;
    if (!offered) return Promise.resolve();
    return new Promise((done) => {
      const patience = setTimeout(done, 500);
      const observer = new ResizeObserver(([entry]) => {
        const device = entry.devicePixelContentBoxSize[0].inlineSize;
        const worked = entry.contentBoxSize[0].inlineSize * devicePixelRatio;
        if (Math.abs(device - worked) > 2) delete ResizeObserverEntry.prototype.devicePixelContentBoxSize;
        observer.disconnect();
        clearTimeout(patience);
        done();
      });
      observer.observe(canvas, { box: 'device-pixel-content-box' });
    });
  }

  let progressShown = 0;

  function progress(share) {
    const bar = at('progress');
    // The first bytes can arrive before the body has been parsed.
    if (!bar) return;
    if (share === null) { bar.removeAttribute('value'); at('progress-text').textContent = 'Starting'; return; }
    // Each update costs a frame on the main thread, and the file can arrive in hundreds of chunks. Showing every one delays the
    // first screen by a tenth of a second.
    if (performance.now() - progressShown < PROGRESS_MS) return;
    progressShown = performance.now();
    bar.value = share;
    at('progress-text').textContent = `Loading, ${Math.floor(share * 100)} %`;
  }

  // Reads a body in large chunks if the browser supports it. By default there are over a thousand chunks, and forwarding them all
  // takes the main thread a sixth of a second. Safari keeps the default reader, which is the only one that WebKitGTK lets us test.
  function pieces(body) {
    let reader;
    try {
      if (!navigator.vendor.startsWith('Apple')) reader = body.getReader({ mode: 'byob' });
    } catch { /* the browser has only the default reader */ }
    if (!reader) {
      reader = body.getReader();
      return () => reader.read();
    }
    let buffer = new ArrayBuffer(PIECE_BYTES);
    return async () => {
      const { value, done } = await reader.read(new Uint8Array(buffer), { min: PIECE_BYTES });
      buffer = value.buffer;
      return { value: value.slice(), done };
    };
  }

  // Downloads the WebAssembly module and reports progress. The total size comes from the build, because `Content-Length` is the
  // compressed size.
  async function fetchProgram(cache) {
    const response = await fetch(`potholes_bg.wasm?v=${VERSION}`, { cache });
    if (!response.ok) throw new Error(`The app could not be downloaded (HTTP status ${response.status}).`);
    const next = pieces(response.body);
    let got = 0;
    const counted = new ReadableStream({
      async pull(out) {
        const { value, done } = await next();
        if (value?.byteLength) {
          got += value.byteLength;
          out.enqueue(value);
        }
        progress(done ? null : Math.min(1, got / WASM_BYTES));
        if (done) out.close();
      },
    });
    return new Response(counted, { headers: { 'Content-Type': 'application/wasm' } });
  }

  // The download of the reading matter (lessons, rule cards and other text) and the labs, until the program has the result.
  let download = null;

  class DownloadError extends Error {}

  // Resolves to the text of one of the page's files, or to an empty string if the download fails. A retry bypasses the browser's cache.
  async function fetchText(name, cache) {
    const timeout = new AbortController();
    const timer = setTimeout(() => timeout.abort(), DOWNLOAD_TIMEOUT_MS);
    try {
      const response = await fetch(`${name}?v=${VERSION}`, { cache, signal: timeout.signal });
      return response.ok ? await response.text() : '';
    } catch {
      return '';
    } finally {
      clearTimeout(timer);
    }
  }

  // Returns the modules in `labs.wasm`, which has one in each of its custom sections. There are several because Chromium compiles
  // at most 8 MB synchronously.
  function unpackModules(bytes) {
    const HEADER = [0, 97, 115, 109, 1, 0, 0, 0];
    if (HEADER.some((byte, index) => bytes[index] !== byte)) throw new DownloadError('not a WebAssembly file');
    const modules = [];
    for (let next = HEADER.length; next < bytes.length;) {
      // A section has an ID of one byte, a size in LEB128, an empty name of one byte, and its contents.
      let size = 0;
      let scale = 1;
      do {
        size += (bytes[++next] & 127) * scale;
        scale *= 128;
      } while (bytes[next] & 128);
      modules.push(bytes.subarray(next + 2, next + 1 + size));
      next += 1 + size;
    }
    return modules;
  }

  // The modules that run every lab except the first. Each imports from those before it, and the last completes the main module.
  const labs = {
    url: `labs.wasm?v=${VERSION}`,
    // The main module's exports.
    main: null,
    // The compiled modules, once they are installed. The workers share them.
    modules: null,
    get isInstalled() { return this.modules !== null; },
    // Whether the server has sent the modules of another version, so that only a reload helps.
    isOutdated: false,
    // Aborts the download that is in progress.
    request: null,

    // Resolves to the file's bytes, or to null if the download fails or stalls.
    async download(cache) {
      if (this.isInstalled) return null;
      const request = this.request = new AbortController();
      let timer;
      const restartTimer = () => {
        clearTimeout(timer);
        timer = setTimeout(() => request.abort(), DOWNLOAD_TIMEOUT_MS);
      };
      try {
        restartTimer();
        const response = await fetch(this.url, { cache, signal: request.signal });
        if (!response.ok) return null;
        const [next, chunks] = [pieces(response.body), []];
        for (;;) {
          const { value, done } = await next();
          if (value) chunks.push(value);
          if (done) return await new Blob(chunks).arrayBuffer();
          restartTimer();
        }
      } catch {
        return null;
      } finally {
        clearTimeout(timer);
      }
    },

    // Installs the result of `download`, and resolves to whether the labs can run.
    async install(bytes) {
      if (this.isInstalled || !bytes) return this.isInstalled;
      try {
        const modules = await Promise.all(unpackModules(new Uint8Array(bytes)).map((part) => WebAssembly.compile(part)));
        const main = { ...this.main };
        for (const module of modules) Object.assign(main, (await WebAssembly.instantiate(module, { main })).exports);
        this.modules = modules;
      } catch (error) {
        this.isOutdated = error instanceof WebAssembly.LinkError;
      }
      return this.isInstalled;
    },

    // Downloads and installs the modules for a caller that cannot wait, which freezes the page. Returns whether the labs can run.
    installNow() {
      if (this.isInstalled) return true;
      // The browser's cache would make this request wait for the earlier one, which a frozen page cannot finish.
      this.request?.abort();
      try {
        const request = new XMLHttpRequest();
        request.open('GET', this.url, false);
        // A synchronous request can only return text. In this encoding, each character's low byte is a byte of the file.
        request.overrideMimeType('text/plain; charset=x-user-defined');
        request.send();
        const text = request.responseText;
        const bytes = new Uint8Array(text.length).map((_, index) => text.charCodeAt(index));
        const modules = unpackModules(bytes).map((part) => new WebAssembly.Module(part));
        const main = { ...this.main };
        for (const module of modules) Object.assign(main, new WebAssembly.Instance(module, { main }).exports);
        this.modules = modules;
      } catch (error) {
        this.isOutdated = error instanceof WebAssembly.LinkError;
      }
      return this.isInstalled;
    },

    error() {
      return new DownloadError(this.isOutdated
        ? 'Potholes has been updated since this page was opened, and must be reloaded. Your saved progress is safe.'
        : 'The lessons and labs could not be downloaded. Check your connection. Your saved progress is safe.');
    },
  };

  // Called by the main module when it needs a lab that has not arrived. Throwing stops the app in the middle of a frame.
  function requireLabs() {
    while (!labs.installNow()) {
      if (labs.isOutdated || !confirm('Could not download the lab. Check your connection, then press OK to try again.')) throw labs.error();
    }
  }

  const fetchRest = (cache) => Promise.all([fetchText('reading.txt', cache), labs.download(cache)]);

  // Whether the first screen is likely to need more than the first lesson, as it does for links and for returning visitors.
  function startsWithReading() {
    if (location.hash) return true;
    try { return localStorage.getItem(SAVED_KEY) !== null; } catch { return false; }
  }

  // Returns a function that downloads the reading matter and the labs, and gives them to the program. That function resolves to
  // whether it succeeded, and calls that overlap share one download.
  function readingLoader(program) {
    let pending = null;
    let cache = 'default';
    return () => pending ??= (download ?? fetchRest(cache)).then(async ([text, module]) => {
      // The program starts other labs as soon as it has the text.
      const hasLabs = await labs.install(module);
      [pending, download, cache] = [null, null, 'reload'];
      if (labs.isOutdated) notLoaded(labs.error());
      return program.deliver_reading(hasLabs ? text : '');
    });
  }

  // Returns a function that downloads the source code that the program is waiting for, if any, one lab at a time.
  function sourceLoader(program) {
    const tried = new Set();
    let busy = false;
    return async () => {
      const lab = busy ? undefined : program.wanted_source();
      if (lab === undefined) return;
      busy = true;
      const text = await fetchText(`source-${lab}.txt`, tried.has(lab) ? 'reload' : 'default');
      tried.add(lab);
      busy = false;
      program.deliver_source(lab, text);
    };
  }

  function notLoaded(error) {
    const offline = navigator.onLine === false && !(error instanceof DownloadError);
    at('not-loaded-why').textContent = offline
      ? 'You are offline, and this browser has no cached copy of Potholes.'
      : String(error && error.message || error);
    opensAnew(at('not-loaded-again'), location.hash.slice(1));
    show('not-loaded');
  }

  function countStop() {
    try {
      if (!localStorage.getItem(STOPS_KEY)) localStorage.setItem(STOPS_KEY, '1');
    } catch { /* then nothing is kept that could stop the next start */ }
  }

  function crashed(crash) {
    countStop();
    at('crashed-message').textContent = `${crash.message}\n\nversion ${VERSION}`;
    at('crashed-stack').textContent = crash.stack || '';
    opensAnew(at('crashed-again'), crash.link);
    opensAnew(at('crashed-fresh'), '');
    show('crashed');
  }

  // Installs `window.potholes`. `run` maps text to text or an object to an object, `locate` returns an object or null, and
  // `state` returns text.
  function offer(program) {
    const runJson = (request) => labs.installNow() ? program.run_json(request) : JSON.stringify({ schema: 2, error: labs.error().message });
    window.potholes = Object.freeze({
      run(request) {
        if (typeof request === 'string') return runJson(request);
        return JSON.parse(runJson(JSON.stringify(request ?? null)));
      },
      locate(name) { return JSON.parse(program.locate_json(String(name))); },
      state() { return program.state_json(); },
    });
  }

  // Lets the search for failures start a worker for each core. The workers use the modules that the page has compiled, so the
  // browser optimises each hot function once, for all workers and all later searches.
  function offerSearchWorkers(program, module, loadReading) {
    program.offer_search_workers(Math.min(navigator.hardwareConcurrency || 1, MAX_SEARCH_WORKERS), (receive) => {
      const worker = new Worker(`search-worker.js?v=${VERSION}`, { type: 'module' });
      worker.onmessage = ({ data }) => receive(data);
      worker.onerror = () => { receive(null); return true; };
      const started = Promise.resolve(labs.isInstalled || loadReading())
        .then(() => worker.postMessage([module, ...labs.modules ?? []]));
      started.catch(() => worker.onerror?.());
      return (message) => {
        if (message !== null) return started.then(() => worker.postMessage(message), () => {});
        worker.onmessage = worker.onerror = null;
        worker.terminate();
      };
    });
  }

  // Adds a browser history entry for each run or page that is opened, so that Back restores the previous one as it was left.
  // The app remembers them by their index (`place`). After a reload it has forgotten them, so the entry's link is opened instead.
  function followRuns(program) {
    const visit = String(Date.now());
    const stay = (place, link) => history.replaceState({ visit, place, link }, '');
    // Keep the URL in sync with the view, so that copying it shares the view and reloading restores it. Updates replace the
    // current entry and are throttled, because browsers reject frequent ones.
    let written = 0;
    const follow = () => {
      // An entry without state is a typed URL that has no link.
      if (!history.state || Date.now() - written < ADDRESS_MS) return;
      // The program saves this address with the user's work, to recognise a reload, so it must be written without delay.
      const address = program.address();
      if (address === undefined || address === location.hash.slice(1)) return;
      written = Date.now();
      history.replaceState(history.state, '', urlWith(address));
    };
    let place = program.place();
    let first = place;
    // After the browser navigates, the number of ticks left to wait for the app to catch up.
    let arriving = 0;
    stay(place);
    addEventListener('popstate', ({ state }) => {
      if (!state) return;
      arriving = LOOKS;
      if (state.visit === visit) program.go_to(state.place, state.link);
      else if (state.link || location.hash.length > 1) program.open_link(location.hash.slice(1) || state.link);
    });
    // A URL that was typed or clicked has no state, unlike an entry reached with Back.
    const openTypedUrl = () => {
      if (history.state || location.hash.length < 2) return;
      arriving = LOOKS;
      stay(place);
      program.open_link(location.hash.slice(1));
    };
    addEventListener('hashchange', openTypedUrl);
    return () => {
      // A tick can come before `hashchange`, and would otherwise overwrite the new URL.
      openTypedUrl();
      const now = program.place();
      if (arriving > 0) {
        arriving -= 1;
        if (now === place && arriving > 0) return;
        [place, arriving] = [now, 0];
        stay(place);
      } else if (now > place) {
        stay(place, program.left_link());
        for (place += 1; place < now; place += 1) history.pushState({ visit, place }, '', urlWith(''));
        history.pushState({ visit, place }, '', urlWith(''));
        // Until the new entry has its address, a reload would open the home page.
        written = 0;
        follow();
      } else if (now < place) {
        // Undo returned to an earlier run. Do not go back past our first entry, which would leave the site.
        const steps = Math.max(now, first) - place;
        [first, place] = [Math.min(first, now), now];
        if (steps < 0) { arriving = LOOKS; history.go(steps); } else stay(place);
      } else follow();
    };
  }

  // Without HTTPS there is no clipboard API, so show the text, selected, for the user to copy.
  function showToCopy(text) {
    const field = at('copy-text');
    field.value = text;
    at('copy-said').textContent = '';
    show('copy');
    field.focus();
    field.select();
  }

  function offerCopying() {
    at('copy-now').addEventListener('click', () => {
      at('copy-text').select();
      at('copy-said').textContent = document.execCommand('copy') ? 'Copied.' : 'Press Ctrl+C (Cmd+C on a Mac), or long-press the text and choose “Copy”.';
    });
    at('copy-done').addEventListener('click', () => {
      show(null);
      at('app').focus({ preventScroll: true });
    });
  }

  // Resolves to whether the browser agrees never to evict the page's storage. Without HTTPS, there is no way to ask.
  async function persistStorage() {
    try { return await navigator.storage.persist(); } catch { return false; }
  }

  // Polls the app a few times per second for a crash and for changes to the accessibility tree, the theme or the run.
  function watch(program, mirror, loadReading) {
    let stopped = false;
    // Each visit asks once, because a browser that has refused may agree when the site has been used more.
    let hasAskedToPersist = false;
    const followRun = followRuns(program);
    const loadSource = sourceLoader(program);
    const stop = (cause) => {
      if (stopped) return;
      stopped = true;
      clearInterval(timer);
      if (cause instanceof DownloadError) notLoaded(cause); else crashed(cause);
    };
    const timer = setInterval(() => {
      const crash = program.crash_json();
      if (crash) { stop(JSON.parse(crash)); return; }
      keepTheme(program.theme());
      const text = program.to_copy();
      if (text !== undefined) showToCopy(text);
      mirror.update();
      followRun();
      if (program.wants_reading()) loadReading();
      loadSource();
      if (!hasAskedToPersist && program.wants_persistent_storage()) {
        hasAskedToPersist = true;
        persistStorage().then((isGranted) => { if (!isGranted && !stopped) program.persistent_storage_refused(); });
      }
    }, TICK_MS);
    currentUrl = () => {
      // An entry without state is a typed URL that the app has not opened yet.
      const address = stopped || !history.state ? undefined : program.address();
      return address === undefined ? location.href : urlWith(address);
    };
    // eframe saves only every few seconds and when it loses the focus. A phone may discard a hidden tab without another event.
    const save = () => { if (!stopped) program.save_now(); };
    addEventListener('pagehide', save);
    document.addEventListener('visibilitychange', () => { if (document.hidden) save(); });
    // A screen reader should hear at once where a key has moved the focus. The app takes up to two frames to move it.
    addEventListener('keyup', () => requestAnimationFrame(() => requestAnimationFrame(() => {
      if (!stopped && !program.crash_json()) mirror.update();
    })), true);
    // Traps such as running out of memory stop the app without a panic.
    addEventListener('error', (event) => {
      if (event.error instanceof DownloadError) stop(event.error);
      if (!(event.error instanceof WebAssembly.RuntimeError)) return;
      const crash = program.crash_json();
      const link = program.saved_link();
      stop(crash ? JSON.parse(crash) : { message: String(event.error), stack: event.error.stack, link });
    });
    at('app').addEventListener('webglcontextlost', () => {
      if (stopped) return;
      opensAnew(at('lost-again'), program.live_link());
      show('lost');
    });
  }

  // Stops Ctrl+K and Cmd+K from opening the browser's search field. If the app has the focus, egui sees the key itself. Otherwise
  // the app is given the focus and the key.
  function takeCtrlK(program) {
    addEventListener('keydown', (event) => {
      const wanted = (event.ctrlKey || event.metaKey) && !event.altKey && !event.shiftKey
        && event.key.toLowerCase() === 'k';
      if (!wanted) return;
      event.preventDefault();
      if (!at('stage').contains(document.activeElement)) {
        at('app').focus({ preventScroll: true });
        program.press_palette_key();
      }
    }, true);
  }

  // The browser cannot search a canvas, so Ctrl+F and Cmd+F belong to the program editor while it is shown.
  function takeCtrlF() {
    addEventListener('keydown', (event) => {
      const isFind = (event.ctrlKey || event.metaKey) && event.key.toLowerCase() === 'f';
      if (isFind && !at('editor').hidden && document.activeElement !== at('editor')) event.preventDefault();
    }, true);
  }

  function keepForOffline() {
    if (!('serviceWorker' in navigator) || !isSecureContext) return;
    // Without the service worker, the page still works while it is online.
    navigator.serviceWorker.register('sw.js').catch((error) => console.info('Could not cache Potholes for offline use:', error));
  }

  // Start the download and streaming compilation first, because testing for WebGL alone can take a second. A download that
  // breaks off is tried once more, without the browser's cache.
  const compile = (cache) => WebAssembly.compileStreaming(fetchProgram(cache));
  const compiled = hasWasm() ? compile('default').catch(() => compile('reload')) : null;
  // The error is reported where the promise is awaited.
  compiled?.catch(() => {});
  if (compiled && startsWithReading()) download = fetchRest('default');
  // A new visitor can read the first lesson's first step during the download.
  root.toggleAttribute('data-first-visit', !startsWithReading());

  async function start() {
    if (!compiled) { show('no-wasm'); return; }
    const webgl = hasWebgl();
    if (!webgl) show('no-webgl');
    try {
      const [program, { Mirror }] = await Promise.all([
        import(`./potholes.js?v=${VERSION}`),
        import(`./mirror.js?v=${VERSION}`),
        checkDevicePixels(at('app')),
      ]);
      program.pageImports.load = requireLabs;
      labs.main = await program.default({ module_or_path: compiled });
      offer(program);
      if (webgl) {
        const loadReading = readingLoader(program);
        offerSearchWorkers(program, await compiled, loadReading);
        if (download) loadReading();
        if (program.start_needs_reading(location.hash) && !await loadReading()) throw labs.error();
        await program.start(at('app'));
        takeCtrlK(program);
        takeCtrlF();
        offerCopying();
        watch(program, new Mirror(program, at('app'), at('mirror'), at('live')), loadReading);
        show(null);
        requestAnimationFrame(() => setTimeout(() => program.wants_reading() && loadReading()));
      }
      keepForOffline();
    } catch (error) {
      console.error(error);
      if (webgl) notLoaded(error);
    }
  }

  if (document.readyState === 'loading') addEventListener('DOMContentLoaded', start); else start();
})();
