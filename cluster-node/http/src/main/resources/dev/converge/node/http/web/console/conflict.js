// Conflicts that wait for a person: the sides, what each had seen, and the decision.

/** @import { Answer, Conflict, Conflicts, EntityEvent, Side, Subject } from './types.js' */
import { Fragment, h } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { ask, pathOf } from './api.js';
import { nameOf } from './causality.js';
import { choicesOf } from './choices.js';
import { useCluster } from './cluster.js';
import { useCommand } from './command.js';
import { summaryOf } from './documents.js';
import { Knowledge, originOf, readable } from './event.js';
import { useAction, useAnswer } from './live.js';
import { badge, button, colourOf, manualLink, NodeName, panel, problem, submits } from './ui.js';
import { Value } from './value.js';

/**
 * Says what choosing a side does. Only a type's own code knows that, so it is told for carts alone.
 * @type {(type: string, side: Side) => string}
 */
function outcomeOf(type, side) {
  if (type !== 'cart') return '';
  return summaryOf(side)[0] === 'checkedOut'
    ? 'The cart stays checked out with the items that this checkout had seen.'
    : 'The cart is reopened and keeps this change.';
}

/** @param {{subject: Subject, conflict: Conflict, events: EntityEvent[], waiting: number, onDecided: () => void}} props */
function Decision({ subject, conflict, events, waiting, onDecided }) {
  const cluster = useCluster();
  const { run, busy, error } = useAction();
  const command = useCommand(subject);
  const { sides, setAside, timerFired } = conflict;
  const isOneCommand = setAside || timerFired;
  const choices = choicesOf(conflict);
  const rivals = choices.map(({ content }) => content);
  const known = [...sides.filter(({ side }) => !events.some(({ dot }) => nameOf(dot) === side)), ...events];
  /** @param {() => unknown} choice */
  const decide = (choice) =>
    run(async () => {
      const headers = { 'Converge-Context': conflict.context };
      await ask('POST', `/v1/conflicts/${conflict.id}`, { body: { choose: choice() }, headers });
      onDecided();
    });

  /** @type {(side: Side, position: number) => import('preact').ComponentChild} */
  const card = (side, position) =>
    h(
      'div',
      { key: side.side, class: 'side', 'data-side': side.side, style: colourOf(cluster, side.side) },
      h(
        'div',
        { class: 'row spread' },
        h('h3', null, h(NodeName, { name: side.side }), ` ${choices[position]?.kind}`),
        !side.open && badge('plain', 'resolved'),
        h('span', { class: 'muted small' }, originOf(side)),
      ),
      h(
        'div',
        { class: 'side-body' },
        h(Value, { value: rivals[position], rivals: isOneCommand ? [] : rivals }),
        h(Knowledge, { event: side, events: known }),
      ),
      cluster.mayWrite &&
        !isOneCommand &&
        h(
          'div',
          { class: 'row' },
          button(choices[position]?.label, !busy, () => decide(() => side.side), 'primary'),
          h('span', { class: 'muted small' }, outcomeOf(conflict.type, side)),
        ),
    );

  return panel(
    'conflict',
    ['Conflict requires manual resolution ', waiting > 1 && badge('bad', `1 of ${waiting}`)],
    manualLink('entity-types.html#resolve-conflicts-manually', 'What each choice does'),
    h(
      'p',
      { class: 'notice warn' },
      `Reason: ${readable(cluster, conflict.reason)}. `,
      setAside
        ? 'The command has no effect until you apply it, with all the events below.'
        : timerFired
          ? `The command is ${conflict.applied ? 'applied' : 'not applied'}. Compensate for the firing, then dismiss this.`
          : `Until the conflict is resolved, the later event is ${conflict.applied ? 'applied' : 'not applied'}.`,
    ),
    h('div', { class: 'sides' }, sides.map(card)),
    problem(error),
    cluster.mayWrite &&
      timerFired &&
      h(
        'div',
        { class: 'alternatives' },
        button('Dismiss the conflict', !busy, () => decide(() => 'as-it-is')),
      ),
    cluster.mayWrite &&
      setAside &&
      h(
        'div',
        { class: 'alternatives' },
        button('Apply the command', !busy, () => decide(() => sides[0]?.side), 'primary'),
        button('Dismiss the command', !busy, () => decide(() => 'as-it-is')),
      ),
    cluster.mayWrite &&
      !isOneCommand &&
      h(
        'div',
        { class: 'alternatives' },
        button('Keep the current state', !busy, () => decide(() => 'as-it-is')),
        h(
          'details',
          null,
          h('summary', null, 'Run a different command instead'),
          h(
            'form',
            { class: 'stack tight', onSubmit: submits((fields) => decide(() => command.body(fields))) },
            command.controls,
            h('p', null, h('button', { type: 'submit', 'aria-disabled': busy }, 'Resolve with this command')),
          ),
        ),
      ),
  );
}

/**
 * One conflict at a time, as a decision changes what the next one is about.
 * @param {{subject: Subject, events: EntityEvent[]}} props
 */
export function OpenConflicts({ subject, events }) {
  /** @type {Answer<Conflicts>} */
  const { data } = useAnswer(`/v1${pathOf(subject)}/conflicts`);
  const conflicts = data?.conflicts ?? [];
  const [isDecided, setDecided] = useState(false);
  const receipt = useRef(/** @type {HTMLParagraphElement | null} */ (null));
  const [conflict] = conflicts;
  const onDecided = () => {
    setDecided(true);
    receipt.current?.focus(); // The pressed button is about to disappear.
  };
  return h(
    Fragment,
    null,
    h(
      'p',
      { ref: receipt, role: 'status', tabIndex: -1, class: isDecided ? 'notice good' : 'visually-hidden' },
      isDecided && 'Your decision is recorded in the history and replicates like any other event.',
    ),
    conflict && h(Decision, { key: conflict.id, subject, conflict, events, waiting: conflicts.length, onDecided }),
  );
}
