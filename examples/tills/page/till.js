/** @import { CodedError, Row } from '@converge/edge' */
/** @typedef {{ till: number, items: string, cents: number, at: string, isServed: boolean }} Order */
import { EdgeClient } from '@converge/edge';
import { escrow, shareOf } from '@converge/edge/escrow';
import { lostWork } from '@converge/edge/lost-work';
import { terminal } from '@converge/edge/terminal';

const MENU = { Espresso: 240, Cappuccino: 360, Tea: 280, Lemonade: 320, Croissant: 260, 'Carrot cake': 420 };
/** The one item that can run out. Its stock is an escrow, of which the hub holds a share. */
const CAKE = { name: 'Carrot cake', id: 'harbour/carrot-cake' };
/** The number of orders to show. Older ones stay until they are served. */
const LATEST = 20;
const NO_CAKE = 'There is not enough carrot cake left here. Nothing was charged.';
/** The client's messages are for developers, so the expected errors have their own. @type {Record<string, string>} */
const MESSAGES = {
  'held-elsewhere': NO_CAKE,
  'sold-out': NO_CAKE,
  'hub-unreachable': 'This till cannot reach the hub. Check the network, and try again.',
};
const till = new URLSearchParams(location.search).get('till') === '2' ? 2 : 1;
/** @type {[string, number][]} */
let basket = [];
let isCharging = false;

/** @param {string} selector @param {ParentNode} parent */
const find = (selector, parent = document) => /** @type {HTMLButtonElement} */ (parent.querySelector(selector));
/** @param {number} cents */
const price = (cents) => (cents / 100).toLocaleString('en', { style: 'currency', currency: 'EUR' });
const total = () => basket.reduce((sum, [, cents]) => sum + cents, 0);
const slicesInBasket = () => basket.filter(([name]) => name === CAKE.name).length;
/** Shows an error, or removes the last one. @param {Partial<CodedError>} error */
const report = ({ code = '', refusalCode = code, message = '' } = {}) =>
  find('#error').replaceChildren(MESSAGES[refusalCode] ?? message);

/** A terminal has no data of its own, so it opens only while it reaches the hub. */
async function open() {
  for (;;) {
    try {
      const options = terminal(location.origin.replace('http', 'ws'), { token: `demo-${till}` });
      return await EdgeClient.open({ ...options, documents: ['order'], types: { escrow } });
    } catch (error) {
      report(/** @type {Error} */ (error));
      await new Promise((resolve) => setTimeout(resolve, 2000));
    }
  }
}

function itemsOf() {
  const names = basket.map(([name]) => name);
  return [...new Set(names)]
    .map((name) => `${names.filter((it) => it === name).length}\u00a0×\u00a0${name}`)
    .join(', ');
}

/** @param {typeof basket} next */
function setBasket(next) {
  basket = next;
  report();
  showBasket();
}

function showBasket() {
  find('#basket').textContent = itemsOf() || 'Choose from the menu.';
  find('#charge').textContent = basket.length ? `Charge ${price(total())}` : 'Charge';
  find('#charge').disabled = find('#clear').disabled = isCharging || !basket.length;
  find('#menu').inert = isCharging;
  showCake();
}

function showCake() {
  const { value } = client.entity('escrow', CAKE.id).view();
  const left = shareOf(client, value);
  const button = find(`#menu [name="${CAKE.name}"]`);
  const lack = value.available > 0 ? 'None here' : 'Sold out';
  find('small', button).textContent = left ? `${price(MENU['Carrot cake'])} · ${left} left` : lack;
  button.disabled = slicesInBasket() >= left;
}

/** Keeps the basket until the hub has stored the order. */
async function charge() {
  const order = { till, items: itemsOf(), cents: total(), at: new Date(), isServed: false };
  isCharging = true;
  showBasket();
  try {
    const amount = slicesInBasket();
    await client.batch((batch) => {
      batch.document('order', `harbour/${crypto.randomUUID()}`).replace(order);
      if (amount) batch.entity('escrow', CAKE.id).write({ command: 'take', amount });
    });
    setBasket([]);
  } catch (error) {
    report(/** @type {Error} */ (error));
  }
  isCharging = false;
  showBasket();
}

/** @param {string} id */
const serve = (id) =>
  client
    .document('order', id)
    .patch({ isServed: true })
    .then(() => report(), report);

/** @param {Row<Order>} order */
function rowOf({ id, pending, value: { fields } }) {
  const row = document.importNode(/** @type {HTMLTemplateElement} */ (document.getElementById('order')).content, true);
  const at = new Date(fields.at ?? 0);
  const isToday = at.toDateString() === new Date().toDateString();
  const time = at.toLocaleString('en', { dateStyle: isToday ? undefined : 'medium', timeStyle: 'short' });
  find('.avatar', row).textContent = `T${fields.till}`;
  find('.avatar', row).dataset.color = String(fields.till);
  find('strong', row).textContent = fields.items ?? '';
  find('small', row).textContent = `${price(fields.cents ?? 0)} · ${time}`;
  find('.badge', row).textContent = pending ? 'On the hub' : 'At head office';
  find('.badge', row).classList.toggle('synced', !pending);
  const button = find('button', row);
  button.textContent = fields.isServed ? 'Served' : 'Serve';
  button.disabled = Boolean(fields.isServed);
  // The second click of a double click would serve the order that has moved under the pointer.
  button.onclick = ({ detail }) => detail < 2 && serve(id);
  return row;
}

/** @param {Row<Order>[]} orders */
function showOrders(orders) {
  const waiting = orders.filter(({ pending }) => pending).length;
  const state = waiting ? `Waiting for the uplink: ${waiting}` : 'The head office has them all.';
  find('#summary').textContent = orders.length ? state : 'No orders yet.';
  const shown = orders.filter(({ value }, index) => index < LATEST || !value.fields.isServed);
  find('#orders').replaceChildren(...shown.map(rowOf));
}

/** The hub keeps the orders that the head office has not taken, until any till decides. */
function showLost() {
  const rows = lostWork(client).map(({ writes, cause, retry, dismiss }) => {
    const row = document.importNode(/** @type {HTMLTemplateElement} */ (document.getElementById('loss')).content, true);
    const order = writes.findLast(({ type }) => type === 'order');
    find('strong', row).textContent = `Not saved: ${(order && client.draft(order))?.fields.items ?? 'an order'}`;
    const isDeleted = cause.refusalCode === 'deleted';
    find('small', row).textContent = isDeleted ? 'The head office has deleted it.' : (cause.why ?? '');
    find('.retry', row).onclick = () => retry().catch(report);
    if (isDeleted) find('.retry', row).remove();
    find('.dismiss', row).onclick = () => dismiss().catch(report);
    return row;
  });
  find('#lost').replaceChildren(...rows);
}

function showLink() {
  const { code, phase, unsent } = client.status;
  const isLost = code === 'hub-unreachable' || phase === 'stopped';
  const state = isLost ? 'No hub' : code ? 'No uplink' : 'Online';
  find('#link').dataset.state = state;
  find('#link').textContent = unsent.total ? `${state} · ${unsent.total} unsent` : state;
  Object.assign(find('#uplink'), {
    textContent: code ? 'Restore the uplink' : 'Cut the uplink',
    disabled: isLost,
    onclick: () => fetch('/demo/uplink', { method: code ? 'PUT' : 'DELETE' }).catch(report),
  });
}

find('#till').textContent = `Till ${till}`;
const client = await open();
report();
for (const [name, cents] of Object.entries(MENU)) {
  const button = Object.assign(document.createElement('button'), {
    name,
    onclick: () => setBasket([...basket, [name, cents]]),
  });
  button.append(name, Object.assign(document.createElement('small'), { textContent: price(cents) }));
  find('#menu').append(button);
}
find('#clear').onclick = () => setBasket([]);
find('#charge').onclick = charge;
client.watch({ type: 'order', orderBy: 'fields.at', descending: true }, showOrders);
client.entity('escrow', CAKE.id).watch(showCake);
client.on('status', showLink);
client.on('change', showLost);
showLost();
showLink();
showBasket();
