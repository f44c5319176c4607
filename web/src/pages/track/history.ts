// SPDX-License-Identifier: Apache-2.0
// What this MTA and its peers know about one message.
import { useRef } from 'preact/hooks';
import { shortAddress } from '../../address.ts';
import { asApiError, call } from '../../api.ts';
import { now } from '../../clock.ts';
import { useLoad } from '../../resource.ts';
import { session } from '../../session.ts';
import { visible } from '../../text.ts';
import { iso } from '../../time.ts';
import { isFinal, outcomeOf, stepOf } from './words.ts';

interface Knowledge {
  mta: string;
  peer?: string;
  message?: Api.TrackedMessage;
  records: Api.TrackRecord[];
  days?: number;
  failure?: string;
}

export type Step = Api.TrackRecord & { mta: string };
export type Result = Api.TrackedRecipient & { mta: string; peer?: string };
export type History = ReturnType<typeof join>;

const REPORTS_MOST = 3;
/** The history of the message already says that its report has come or was made. */
const BEGINNINGS = ['transfer-in', 'report-made'];
const FOLLOW_MS = 1000;
/** A message that has not moved for a minute is asked for less often. */
const SLOW_MS = 10_000;

async function ask(mtsId: string, signal: AbortSignal, peer?: string): Promise<Knowledge> {
  async function recordsOf(id: string) {
    const answer = await call('GET /v1/track', { query: { 'mts-id': id }, peer, signal });
    return Array.isArray(answer) ? answer : [];
  }
  const found = await call('GET /v1/track/search', { query: { 'mts-id': mtsId }, peer, signal });
  const message = found.items.at(-1);
  const records = await recordsOf(message?.['mts-id'] ?? mtsId);
  const reports = [...new Set(records.flatMap(({ detail }) => detail.report ?? []))];
  const ofReports = await Promise.all(reports.slice(0, REPORTS_MOST).map(recordsOf));
  records.push(...ofReports.flat().filter(({ action }) => !BEGINNINGS.includes(action)));
  return {
    mta: peer ?? session.peek()?.['mta-name'] ?? '',
    peer,
    message,
    records,
    days: found['retention-days'],
  };
}

/** Who saw the end knows more than who got a report, or still has the message, or passed it on. */
function certainty(recipient: Api.TrackedRecipient): number {
  if (isFinal(recipient)) return recipient.report ? 2 : 3;
  return recipient.outcome === 'sent' ? 0 : 1;
}

function join(all: Knowledge[]) {
  const results = new Map<string, Result>();
  for (const { mta, peer, message } of all) {
    for (const recipient of message?.recipients ?? []) {
      const known = results.get(recipient.address);
      if (!known || certainty(recipient) > certainty(known))
        results.set(recipient.address, { ...recipient, mta, peer });
    }
  }
  const steps: Step[] = all.flatMap(({ mta, records }) =>
    records.map((record) => ({ ...record, mta })),
  );
  return {
    all,
    message: all.find(({ message }) => message)?.message,
    results: [...results.values()],
    steps: steps.sort((a, b) => a['time-ms'] - b['time-ms']),
  };
}

/** A slow peer does not hold up what this MTA knows. */
export function useHistory(mtsId: string, follow = true) {
  const every = useRef(FOLLOW_MS);
  const refresh = { every: follow ? every.current : 0 };
  const here = useLoad(mtsId, (signal) => ask(mtsId, signal), refresh);
  const askPeer = (peer: string, signal: AbortSignal) =>
    ask(mtsId, signal, peer).catch((error: unknown) => ({
      mta: peer,
      peer,
      records: [],
      failure: asApiError(error).message,
    }));
  const peers = (session.value?.peers ?? []).filter((peer) => peer !== session.value?.['mta-name']);
  const there = useLoad(
    mtsId,
    (signal) => Promise.all(peers.map((peer) => askPeer(peer, signal))),
    { ...refresh, on: [here.data?.records.length] },
  );
  const others = there.view === mtsId ? (there.data ?? []) : [];
  const data = here.data && here.view === mtsId ? join([here.data, ...others]) : undefined;
  if (data) {
    const ended =
      here.data?.message?.recipients.every(isFinal) &&
      !others.some((other: Knowledge) => other.failure);
    const moving = now.peek() - (data.steps.at(-1)?.['time-ms'] ?? 0) < 60_000;
    every.current = ended ? 0 : moving ? FOLLOW_MS : SLOW_MS;
  }
  return { ...here, data };
}

/** Plain text in UTC with whole addresses, and without the names of our operators. */
export function hotlineText({ message, results, steps }: History): string {
  const codes = ({ reason, diagnostic, why, reply }: Result) =>
    [reason, diagnostic, reply ?? why].filter(Boolean);
  const words = (step: Step) => stepOf(step)[1].replace(` by ${step.detail.user}`, '');
  const facts = {
    'MTS identifier': message?.['mts-id'] ?? steps[0]?.['mts-id'],
    'Content identifier': message?.['content-id'],
    Priority: message?.priority,
    Originator: shortAddress(message?.originator),
  };
  return [
    ...Object.entries(facts).flatMap(([name, value]) => (value ? `${name}: ${value}` : [])),
    ...results.map((r) =>
      [`Recipient: ${shortAddress(r.address)}`, outcomeOf(r)[1], ...codes(r)].join(', '),
    ),
    '',
    ...steps.map((step) => `${iso(step['time-ms'])}  ${step.mta}  ${words(step)}`),
  ]
    .map((line) => `${visible(line)}\n`)
    .join('');
}
