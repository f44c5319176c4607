// SPDX-License-Identifier: Apache-2.0
import { domainOf, personOf, shortAddress } from '../address';
import { visible } from '../text';
import { Text } from '../ui';

/** An O/R address in a list: the name, then as much of its domain as there is room for. */
export function Correspondent({ address = '' }: { address?: string }) {
  const [person, whole] = [personOf(address), shortAddress(address)];
  return (
    <span title={visible(whole)}>
      <Text>{person}</Text>{' '}
      {person !== whole && (
        <span class="dim">
          · <Text>{domainOf(address)}</Text>
        </span>
      )}
    </span>
  );
}
