// SPDX-License-Identifier: Apache-2.0
// Requests a preview of a draft from each AFTN gateway that would convert it.
import { call } from '../../api.ts';
import { useApi, useLoad, useSettled } from '../../resource.ts';
import { loadPreview, type Preview } from '../aftn/preview.tsx';
import { needsExtendedHeading, typedRecipients, type Draft } from './draft.ts';
import { loadMailbox } from './names.ts';

/** An unreachable gateway must not delay sending a message for longer than this. */
const PREVIEW_TIMEOUT_MS = 2000;

async function previewsOf(
  draft: Draft,
  gateways: Api.Gateway[],
  signal: AbortSignal,
): Promise<Preview[]> {
  // Ignore invalid or incomplete addresses here. They are rejected when the message is sent.
  const routes = await Promise.all(
    (['to', 'cc', 'bcc'] as const)
      .flatMap((field) => typedRecipients(draft, field))
      .map((address) =>
        call('GET /v1/route', { query: { address }, signal }).catch(() => undefined),
      ),
  );
  const previews = [];
  // We cannot query a remote MTA's gateway, so a local gateway generates that preview instead.
  const standIn = gateways.find((one) => one.channel) ?? gateways[0];
  const isNeighbour = (chosen: string) =>
    /\/cn=Connections\//i.test(chosen) && gateways.every((one) => one.connector !== chosen);
  const asked = gateways.map((one) => ({ ...one, isSupposed: false }));
  if (standIn && /^[A-Z]{2}$/.test(draft.priority)) asked.push({ ...standIn, isSupposed: true });
  for (const { name, connector, isSupposed } of asked) {
    const to = routes.flatMap((route) => {
      if (!route?.chosen) return [];
      const usesGateway = isSupposed ? isNeighbour(route.chosen) : route.chosen === connector;
      return usesGateway ? route['normal-form'] : [];
    });
    if (!to.length) continue;
    const mail: Api.AftnMail = {
      from: (await loadMailbox(draft.from.trim())).address ?? '',
      to,
      priority: draft.priority,
      text: draft.text,
      'filing-time': draft.filingTime.trim(),
      'optional-data': draft.optionalData.trim(),
      subject: draft.subject,
      extended: draft.extended,
      'has-files': needsExtendedHeading(draft),
    };
    previews.push({ ...(await loadPreview(name, mail, signal)), isSupposed });
  }
  return previews;
}

const problemsOf = (previews: Preview[] = []) => previews.flatMap((one) => one.problems);

export function useAftnPreview(draft: Draft) {
  const gateways = useApi('GET /v1/aftn/channels').data ?? [];
  const question = useSettled(JSON.stringify(draft));
  const previews = useLoad(gateways.length && draft.to ? question : null, (signal) =>
    previewsOf(draft, gateways, signal),
  );
  /** Checks the draft again, because the user may press Send before the preview has updated. */
  async function hasUnseenProblem(): Promise<boolean> {
    if (!gateways.length || !draft.to) return false;
    const fresh = await previewsOf(draft, gateways, AbortSignal.timeout(PREVIEW_TIMEOUT_MS)).catch(
      () => [],
    );
    previews.reload();
    return problemsOf(fresh).some((problem) => !problemsOf(previews.data).includes(problem));
  }
  return { previews, hasUnseenProblem };
}
