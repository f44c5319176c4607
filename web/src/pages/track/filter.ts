// SPDX-License-Identifier: Apache-2.0
// What is pasted into a search of messages without being a filter.
import { quoteValue } from '../../ui';

/** "<id@host>" out of a pasted Message-ID or its whole line of a header; else undefined. */
export const messageIdIn = (text: string): string | undefined =>
  /^\s*(?:message-id:\s*)?(<[^<>]+@[^<>]+>)\s*$/i.exec(text)?.[1];

/** A Message-ID may have blanks, commas and quotes, which mean something else in a filter. */
export function asFilter(text: string): string {
  const id = messageIdIn(text);
  return id ? `message-id:${quoteValue(id)}` : text;
}
