// The accessibility mirror: a DOM element for every named item on the canvas, which a screen reader can find, read and activate.
//
// The elements are invisible, positioned over the items they represent, and transparent to the pointer. They are not in the tab
// order. Keyboard focus moves within the canvas, whose `aria-activedescendant` points to the focused element. The mirror
// is a document within the application, so that a screen reader can also browse it by headings.
//
// A screen reader cannot follow a cursor that is painted on a canvas, so the program editor has a real text area. It gets the
// focus when the user tabs into the editor, and is visible only while it has it.

const MOST = 600;
// How long an announcement stays in the page at least, so that a screen reader can fetch its text.
const MIN_ANNOUNCEMENT_MS = 2000;
// Neighbouring controls with one of these roles form a group with the other.
const GROUP_ROLES = { radio: 'radiogroup', tab: 'tablist' };
// The attribute that says whether a control with this role is on. For any other role, it is `aria-checked`.
const ON_ATTRIBUTES = { button: 'aria-pressed', tab: 'aria-selected' };

const box = ({ x, y, w, h }) => ({ left: `${x}px`, top: `${y}px`, width: `${w}px`, height: `${h}px` });

// Puts a group before each run of radio buttons or tabs. A radio group is named by the text before it, such as a question,
// unless that text has just been announced.
function withGroups(nodes, announced) {
  const all = [];
  let group;
  for (const [index, node] of nodes.entries()) {
    const role = GROUP_ROLES[node.role];
    const previous = nodes[index - 1];
    if (role && previous?.role !== node.role) {
      const isAnnounced = previous?.name.endsWith('?') && announced.includes(previous.name);
      const question = isAnnounced ? 'Choices' : previous?.name ?? 'Options';
      const name = role === 'tablist' ? (node.name.includes('.py') ? 'Files' : 'Panels') : question;
      group = { id: `group-${node.id}`, role, name, on: null, enabled: true, place: node.place, members: [] };
      all.push(group);
    }
    if (role) group.members.push(`node-${node.id}`);
    all.push(node);
  }
  return all;
}

export class Mirror {
  constructor(program, canvas, mirror, live) {
    Object.assign(this, { program, canvas, mirror, live, seen: 0, announced: new Set(), elements: new Map() });
    const target = (event) => event.target.closest('[data-node]')?.dataset.node;
    mirror.addEventListener('click', (event) => {
      const id = target(event);
      if (id) { program.activate(id); this.canvas.focus({ preventScroll: true }); }
    });
    // When a screen reader focuses an element, move the focus to the matching widget.
    mirror.addEventListener('focusin', (event) => {
      const id = target(event);
      if (id) { program.focus(id); this.canvas.focus({ preventScroll: true }); }
    });
    // eframe sends the typing of every text field through this one element.
    this.textField = canvas.parentElement.querySelector('input');
    this.textField?.setAttribute('aria-label', 'Text field');

    this.editor = document.getElementById('editor');
    this.editor.addEventListener('input', () => program.set_text(this.editorId, this.editor.value));
    this.editor.addEventListener('keydown', (event) => {
      if (event.key !== 'Tab' && event.key !== 'Escape') return;
      event.preventDefault();
      const next = event.key === 'Tab' && !event.shiftKey ? this.afterEditor : this.beforeEditor;
      this.canvas.focus({ preventScroll: true });
      if (next) program.focus(next);
      this.hasTabbed = false;
    });
    addEventListener('keydown', (event) => {
      this.hasTabbed = event.key === 'Tab';
      // In the editor, F12 goes to a definition instead of opening the browser's tools.
      if (event.key === 'F12' && this.focus && this.focus === this.editorId && event.target !== this.editor) event.preventDefault();
    }, true);
    addEventListener('pointerdown', () => { this.hasTabbed = false; }, true);
  }

  // Announces the lines of `text` that are new. They become one paragraph, because screen readers shuffle those that arrive together.
  announce(text) {
    const lines = new Set(text.split('\n').filter(Boolean));
    const added = [...lines].filter((line) => !this.announced.has(line));
    this.announced = lines;
    for (const paragraph of [...this.live.children]) {
      const isCurrent = paragraph.lines.some((line) => lines.has(line));
      if (!isCurrent && performance.now() - paragraph.addedAt > MIN_ANNOUNCEMENT_MS) paragraph.remove();
    }
    if (added.length === 0) return;
    const textContent = added.map((line) => (/[.?!:]”?$/.test(line) ? line : `${line}.`)).join(' ');
    this.live.append(Object.assign(document.createElement('p'), { textContent, lines: added, addedAt: performance.now() }));
  }

  updateEditor(nodes, focus) {
    const { editor } = this;
    const index = nodes.findIndex((node) => node.role === 'textarea');
    const node = nodes[index];
    editor.hidden = !node;
    const hasEntered = node && focus === node.id && this.focus !== focus;
    this.focus = focus;
    if (!node) return;
    const isControl = (other) => other.clickable && other.focusable && other.enabled && other.role !== '';
    const isOtherFile = this.editorId !== node.id;
    this.editorId = node.id;
    editor.readOnly = !node.enabled;
    this.beforeEditor = nodes.slice(0, index).findLast(isControl)?.id;
    // The editor may be the last control, and Tab must still leave it.
    this.afterEditor = [...nodes.slice(index + 1), ...nodes.slice(0, index)].find(isControl)?.id;
    editor.setAttribute('aria-label', node.name);
    Object.assign(editor.style, box(node.place));
    // While the user types, the app's copy lags behind.
    if ((isOtherFile || document.activeElement !== editor) && editor.value !== node.value) editor.value = node.value;
    if (hasEntered && this.hasTabbed) editor.focus();
  }

  // Updates the elements to match the last frame, if anything has changed.
  update() {
    const text = this.program.nodes_json(this.seen);
    if (!text) return;
    const { revision, nodes, focus, live, title } = JSON.parse(text);
    this.seen = revision;
    if (title && title !== document.title) document.title = document.getElementById('title').textContent = title;
    this.updateEditor(nodes, focus);

    const shown = withGroups(nodes.slice(0, MOST).filter((node) => node.role !== 'textarea'), live);
    const roles = new Map(shown.map((node) => [node.id, node.role]));
    for (const [id, element] of this.elements) {
      // An ID can pass to another kind of widget, which must not inherit any attribute.
      if (roles.get(id) !== element.drawn.role) { element.remove(); this.elements.delete(id); }
    }
    let next = this.mirror.firstChild;
    for (const node of shown) {
      const element = this.element(node);
      if (element === next) next = next.nextSibling; else this.mirror.insertBefore(element, next);
    }
    const active = focus && this.elements.get(focus);
    if (active?.drawn.role === 'textbox') this.textField?.setAttribute('aria-label', active.drawn.name);
    if (active) this.canvas.setAttribute('aria-activedescendant', active.id);
    else this.canvas.removeAttribute('aria-activedescendant');
    // A change of focus interrupts speech, so the announcement comes after it.
    this.announce(live);
  }

  // Creates or updates the element for a node, writing only the attributes that have changed.
  element(node) {
    let element = this.elements.get(node.id);
    if (!element) {
      element = document.createElement('div');
      element.id = `node-${node.id}`;
      element.dataset.node = node.id;
      element.drawn = {};
      this.elements.set(node.id, element);
    }
    const set = (key, value, write) => {
      if (element.drawn[key] !== value) { element.drawn[key] = value; write(value); }
    };
    const attribute = (name) => (value) => {
      if (value === null) element.removeAttribute(name); else element.setAttribute(name, value);
    };
    const plain = node.role === '';
    set('role', node.role, (role) => {
      if (plain) { element.removeAttribute('role'); return; }
      element.setAttribute('role', role);
      if (node.clickable) element.tabIndex = -1;
    });
    set('text', plain || node.role === 'heading' ? node.name : node.role === 'textbox' ? node.value : '', (text) => { element.textContent = text; });
    set('name', plain ? null : node.name, attribute('aria-label'));
    set('description', node.description || null, attribute('aria-description'));
    const isHeading = node.role === 'heading';
    const isRange = ['slider', 'separator', 'progressbar'].includes(node.role);
    set('level', isHeading ? node.value : null, attribute('aria-level'));
    set('value', isRange && node.value || null, attribute('aria-valuetext'));
    set('number', isRange ? parseFloat(node.value) || 0 : null, attribute('aria-valuenow'));
    set('owns', node.members?.join(' ') ?? null, attribute('aria-owns'));
    const canBeOn = ['button', 'tab', 'radio', 'checkbox', 'switch'].includes(node.role);
    set('on', canBeOn && node.on !== null ? String(node.on) : null, attribute(ON_ATTRIBUTES[node.role] ?? 'aria-checked'));
    set('disabled', node.enabled ? null : 'true', attribute('aria-disabled'));
    set('place', JSON.stringify(node.place), () => Object.assign(element.style, box(node.place)));
    return element;
  }
}
