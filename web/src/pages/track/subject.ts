// SPDX-License-Identifier: Apache-2.0
// The subject of a message, which tracking knows without the content being read.
import { useApi } from '../../resource.ts';
import { may } from '../../session.ts';

/** Undefined for those who may not read contents. The MTA logs that the others have asked. */
export function useSubject(mtsId?: string): string | undefined {
  const asked = mtsId && may('contents') ? { query: { 'mts-id': mtsId, subjects: true } } : null;
  const found = useApi('GET /v1/track/search', asked).data;
  return found?.items.find((message) => message['mts-id'] === mtsId)?.subject;
}
