// SPDX-License-Identifier: Apache-2.0
import { domainOf, personOf, shortAddress } from '../address.ts';
import { visible } from '../text.ts';
import { Text } from '../ui/index.ts';

/** An O/R address in a list: the name, then its domain if there is room. */
export function Correspondent({ address = '' }: { address?: string }) {
  const [person, whole] = [personOf(address), shortAddress(address)];
  return (
    <span title={visible(whole)}>
      <Text>{person}</Text>{' '}
      {person !== whole && (
        <span class="dim if-room">
          · <Text>{domainOf(address)}</Text>
        </span>
      )}
    </span>
  );
}
