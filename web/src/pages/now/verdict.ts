// SPDX-License-Identifier: Apache-2.0
// Does mail flow? In one sentence, and a second one with figures.
import { count, plural } from '../../format';
import type { LiveState } from '../../live';
import { duration } from '../../time';
import type { Tone } from '../../ui/state';
import { passesMail } from '../connectors/health';

export const LEVEL_TONES: Record<Api.AttentionLevel, Tone> = {
  stopped: 'bad',
  late: 'warn',
  refused: 'bad',
  look: 'off',
  soon: 'warn',
  solved: 'ok',
};

export interface Verdict {
  tone: Tone;
  headline: string;
  detail: string;
}

function flow(connectors: readonly Api.Connector[]): string {
  const [passing, all] = [connectors.filter(passesMail).length, connectors.length];
  if (!all) return 'No connector leads to another MTA yet';
  if (!passing) return 'No connector passes mail';
  if (passing < all) return `Mail flows on ${count(passing)} of ${count(all)} connectors`;
  return all === 1
    ? 'Mail flows'
    : `Mail flows on ${all === 2 ? 'both' : `all ${count(all)}`} connectors`;
}

function waiting(connectors: readonly Api.Connector[], nowMs: number): string {
  const full = connectors.filter((connector) => connector.queued);
  const queued = full.reduce((sum, connector) => sum + connector.queued, 0);
  const oldest = Math.min(...full.map((connector) => connector['oldest-ms']));
  return queued
    ? `${plural(queued, 'message waits', 'messages wait, the oldest')} for ${duration(nowMs - oldest)}. `
    : '';
}

/** `silent`: x400-admin itself is not heard. */
export function verdict(
  { link, status, connectors: byDn = {}, attention = [] }: LiveState,
  silent: boolean,
): Verdict {
  const last = status ? 'Below is the last known state.' : '';
  if (silent) return { tone: 'warn', headline: 'Whether mail flows is not known', detail: last };
  if (link?.up === false)
    return {
      tone: 'bad',
      headline: 'x400d does not answer',
      detail: `Assume that no mail flows here. ${last}`,
    };
  if (!status) return { tone: 'busy', headline: 'Asking the MTA…', detail: '' };
  const connectors = Object.values(byDn);
  const open = attention.filter((matter) => matter.level !== 'solved');
  // Events say what has happened; the other rules say what is so now.
  const worst = open.find((matter) => !matter.event && matter.rule !== 'more');
  if (!worst) {
    const tone = !connectors.length ? 'idle' : connectors.some(passesMail) ? 'ok' : 'warn';
    return {
      tone,
      headline: flow(connectors),
      detail: open[0]
        ? `${open[0].headline}.`
        : connectors.length
          ? 'Nothing needs you.'
          : 'Mail reaches only the mailboxes here.',
    };
  }
  const tone = worst.level === 'stopped' ? 'bad' : 'warn';
  // Connectors look well then, because nothing is tried.
  const halt = open.find(({ rule, level }) => rule === 'node-not-ready' && level === 'stopped');
  if (halt) return { tone, headline: halt.headline, detail: `No mail flows on ${status.node}.` };
  if (worst.rule === 'store' || worst.rule === 'listener')
    return {
      tone,
      headline: worst.headline,
      detail: 'Mail for this MTA may be waiting at its peers.',
    };
  // Such a matter may last for weeks, and must not hide whether mail flows.
  if (worst.level === 'soon')
    return { tone, headline: worst.headline, detail: `${flow(connectors)}.` };
  const stopped = open.filter((matter) => matter.rule === 'cannot-open');
  const several = stopped.length > 1;
  const concerned = (several ? stopped : [worst]).flatMap(
    (matter) => byDn[matter.object ?? ''] ?? [],
  );
  const more = open.some((matter) => matter.rule === 'more' && matter.level === 'stopped')
    ? 'over '
    : '';
  return {
    tone,
    headline: several ? `Mail is stopped on ${more}${stopped.length} connectors` : worst.headline,
    detail: `${waiting(concerned, status['now-ms'])}${connectors.length > 1 && (!concerned.length || !concerned.every(passesMail)) ? `${flow(connectors)}.` : ''}`,
  };
}
