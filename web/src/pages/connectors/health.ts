// SPDX-License-Identifier: Apache-2.0
// How a connector is doing, as the MTA judges it, and the order that follows from that.
import type { Tone } from '../../ui/state';

export const health = (connector: Api.Connector) => connector.condition;

const BADNESS: Partial<Record<Tone, number>> = { bad: 3, warn: 2, off: 1 };
export const badness = (connector: Api.Connector): number => BADNESS[health(connector).tone] ?? 0;
export const passesMail = (connector: Api.Connector): boolean => badness(connector) === 0;

const byName = new Intl.Collator('en', { numeric: true });
const isLate = ({ priorities: p }: Api.Connector) =>
  Number(Boolean(p && p.urgent.late + p.normal.late + p['non-urgent'].late));

/** Healthy ones go by name: their queues come and go too fast to sort by. */
export function worstFirst(connectors: readonly Api.Connector[]): Api.Connector[] {
  return [...connectors].sort(
    (a, b) => badness(b) - badness(a) || isLate(b) - isLate(a) || byName.compare(a.name, b.name),
  );
}
