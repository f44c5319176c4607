// SPDX-License-Identifier: Apache-2.0
// Text that others wrote, made harmless for the screen, a spreadsheet and a shell.

/** What cannot be seen, or reorders its neighbours. Joiners stay: scripts and emoji need them. */
const UNSEEN = /[\p{Cc}\p{Bidi_Control}\u200b\u2028\u2029\u2060\ufeff]/gu;

const hex = (character: string) =>
  character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0');

/** Shows such characters as ‹U+202E›. With `lines`, line ends and tabs keep their meaning. */
export function visible(text: string, lines = false): string {
  return (lines ? text.replaceAll('\r\n', '\n') : text).replace(UNSEEN, (character) =>
    lines && '\n\t'.includes(character) ? character : `‹U+${hex(character)}›`,
  );
}

export type Cell = string | number | boolean | null | undefined;

function csvCell(cell: Cell): string {
  if (typeof cell !== 'string') return String(cell ?? '');
  // Where ";" is the separator, a spreadsheet starts a new cell there in spite of the quotes.
  const text = visible(cell).replace(/(^|;)(?=[\s"]*[=+\-@＝＋－＠])/g, "$1'");
  return `"${text.replaceAll('"', '""')}"`;
}

/** RFC 4180, in which no text can be taken for a formula. */
export function csv(rows: readonly (readonly Cell[])[]): string {
  return rows.map((row) => `${row.map(csvCell).join(',')}\r\n`).join('');
}

function shellWord(word: string): string {
  if (/^[\w@%+=:,./-]+$/.test(word)) return word;
  if (word.search(UNSEEN) < 0) return `'${word.replaceAll("'", "'\\''")}'`;
  // A terminal would act on a pasted control character even between quotes.
  return `$'${word.replace(/['\\]/g, '\\$&').replace(UNSEEN, (c) => `\\u${hex(c)}`)}'`;
}

export const shellCommand = (words: readonly string[]): string => words.map(shellWord).join(' ');
