/**
 * Creates an element. Strings become text, never markup.
 * @template {keyof HTMLElementTagNameMap} T
 * @param {T} tag @param {Record<string, unknown>} properties @param {(Node | string)[]} children
 */
export function h(tag, properties, ...children) {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
}

/** @param {ParentNode} parent @param {string} selector */
export function find(parent, selector) {
  const element = parent.querySelector(selector);
  if (!element) throw new Error(`element ${selector} not found`);
  return /** @type {HTMLInputElement & HTMLTextAreaElement} */ (element);
}

/** @param {string} id */
export function fromTemplate(id) {
  const template = /** @type {HTMLTemplateElement} */ (document.getElementById(id));
  return find(document.importNode(template.content, true), '*');
}

/** Shows a notice, or hides it if there is no text. @param {HTMLElement} notice @param {string} text */
export function say(notice, text) {
  notice.hidden = !text;
  if (notice.textContent !== text) notice.textContent = text;
}

/** Creates a list item whose key says what its handlers act on. @param {string} key @param {(Node | string)[]} children */
export function row(key, ...children) {
  const item = h('li', {}, ...children);
  item.dataset.key = key;
  return item;
}

/** Replaces only the rows that differ, so that clicks and the focus survive. @param {HTMLElement} list @param {HTMLElement[]} rows */
export function showRows(list, rows) {
  for (const [index, next] of rows.entries()) {
    const old = list.children[index];
    if (old?.isEqualNode(next)) continue;
    const hadFocus = old?.contains(document.activeElement);
    old ? old.replaceWith(next) : list.append(next);
    if (hadFocus) /** @type {HTMLElement | null} */ (next.querySelector('input, button'))?.focus();
  }
  while (list.children.length > rows.length) list.lastElementChild?.remove();
}
