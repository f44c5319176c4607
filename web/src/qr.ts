// SPDX-License-Identifier: Apache-2.0
// QR codes (ISO/IEC 18004) of the one size that an authenticator's key needs: version 6, level L,
// octets, mask 0. A reader takes any mask.
export const QR_OCTETS = 134;

const SIZE = 41;
/** Words in each of the two blocks. */
const DATA_WORDS = 68;
const CHECK_WORDS = 18;
/** Level and mask with their BCH code. */
const FORMAT = 0b111011111000100;

type Modules = (boolean | undefined)[];

const range = (length: number) => Array.from({ length }, (_, i) => i);

/** In GF(256). */
function times(a: number, b: number): number {
  return b && (b & 1 ? a : 0) ^ times((a << 1) ^ (a & 0x80 ? 0x11d : 0), b >> 1);
}

/** Appends the Reed-Solomon words. */
function withChecks(data: number[]): number[] {
  let divisor = [1];
  for (let root = 1; divisor.length <= CHECK_WORDS; root = times(root, 2))
    divisor = [...divisor, 0].map((term, i, all) => term ^ times(all[i - 1] ?? 0, root));
  const remainder = data.reduce<number[]>(
    ([top = 0, ...rest], word) =>
      divisor.slice(1).map((term, i) => (rest[i] ?? 0) ^ times(term, top ^ word)),
    [],
  );
  return [...data, ...remainder];
}

function wordsOf(text: string): number[] {
  const octets = new TextEncoder().encode(text);
  if (octets.length > QR_OCTETS) throw new RangeError('too long for a QR code');
  // The mode has four bits, so all that follows is shifted by half a word.
  const words = [0b0100, octets.length, ...octets].map(
    (octet, i, all) => ((octet & 15) << 4) | ((all[i + 1] ?? 0) >> 4),
  );
  words.push(...range(2 * DATA_WORDS - words.length).map((i) => (i % 2 ? 0x11 : 0xec)));
  const second = withChecks(words.slice(DATA_WORDS));
  return withChecks(words.slice(0, DATA_WORDS)).flatMap((word, i) => [word, second[i] ?? 0]);
}

/** Timing, finders, alignment and format; the rest is left undefined. */
function patterns(): Modules {
  const modules: Modules = [];
  function set(x: number, y: number, dark: boolean) {
    if (Math.min(x, y) >= 0 && Math.max(x, y) < SIZE) modules[y * SIZE + x] = dark;
  }
  function rings(x: number, y: number, outwards: string) {
    const offsets = range(2 * outwards.length - 1).map((i) => i + 1 - outwards.length);
    for (const dx of offsets)
      for (const dy of offsets)
        set(x + dx, y + dy, outwards[Math.max(Math.abs(dx), Math.abs(dy))] === '#');
  }
  for (const i of range(SIZE)) {
    set(6, i, i % 2 === 0);
    set(i, 6, i % 2 === 0);
  }
  rings(3, 3, '##.#.');
  rings(SIZE - 4, 3, '##.#.');
  rings(3, SIZE - 4, '##.#.');
  rings(SIZE - 7, SIZE - 7, '#.#');
  const pastTiming = (i: number) => (i < 6 ? i : i + 1);
  for (const i of range(15)) {
    const dark = Boolean((FORMAT >> i) & 1);
    set(8, i < 8 ? pastTiming(i) : SIZE - 15 + i, dark);
    set(i < 8 ? SIZE - 1 - i : pastTiming(14 - i), 8, dark);
  }
  set(8, SIZE - 8, true);
  return modules;
}

/** Rows of modules; true is dark. */
export function qrCode(text: string): boolean[][] {
  const bits = wordsOf(text).flatMap((word) => range(8).map((i) => Boolean(word & (0x80 >> i))));
  const modules = patterns();
  // Up and down in pairs of columns, from the right, leaving out the column of the timing.
  for (let right = SIZE - 1, up = true; right > 0; right -= right === 8 ? 3 : 2, up = !up)
    for (const y of up ? range(SIZE).reverse() : range(SIZE))
      for (const x of [right, right - 1])
        modules[y * SIZE + x] ??= (bits.shift() ?? false) !== ((x + y) % 2 === 0);
  return range(SIZE).map((y) => modules.slice(y * SIZE, (y + 1) * SIZE).map(Boolean));
}
