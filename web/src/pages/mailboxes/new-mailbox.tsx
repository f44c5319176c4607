// SPDX-License-Identifier: Apache-2.0
// Creates a mailbox from its name alone, as "x400ctl add mailbox" does.
import { useState } from 'preact/hooks';
import { call, type ApiError } from '../../api';
import { nameOf } from '../../format';
import { live } from '../../live';
import { useApi } from '../../resource';
import { shellCommand, visible } from '../../text';
import { Dialog, SelectField, TextField } from '../../ui';
import { Review } from '../changes/review';
import { errorsOf } from '../directory/draft';
import { MadeAddress, useMadeAddress } from '../directory/made-address';
import { isWithin, newHref, whatIsWrongWithName } from '../directory/names';

/** The sites, and the chosen one, which at first is the site of this server. */
function useSite() {
  const listing = useApi('GET /v1/directory', { query: { class: 'site', limit: 1000 } });
  const sites = listing.data?.items.map(({ dn }) => dn) ?? [];
  const [chosen, setSite] = useState<Api.Dn>();
  const own = sites.find((dn) => isWithin(live.status.value?.server ?? '', dn));
  return { sites, site: chosen ?? own, setSite };
}

export function NewMailboxDialog({ onClose }: { onClose: () => void }) {
  const [typed, setTyped] = useState('');
  const [error, setError] = useState<string>();
  const [reviewing, setReviewing] = useState(false);
  const { sites, site, setSite } = useSite();
  const name = typed.trim();
  const address = useMadeAddress('mailbox', site, name);
  function review() {
    const wrong = whatIsWrongWithName(name);
    setError(wrong);
    setReviewing(!wrong);
  }
  function onRefused(refusal: ApiError) {
    setError(errorsOf(refusal)[0]?.message ?? refusal.message);
    setReviewing(false);
  }
  const siteOption = site && sites.length > 1 ? ['--site', nameOf(site)] : [];
  if (reviewing)
    return (
      <Review
        title={`Create “${name}”`}
        command={shellCommand(['x400ctl', 'add', 'mailbox', name, ...siteOption])}
        change={(query) =>
          call('POST /v1/objects', { query, body: { class: 'mailbox', name, site } })
        }
        {...{ onRefused, onClose }}
      />
    );
  return (
    <Dialog
      title="New mailbox"
      onClose={onClose}
      footer={<a href={newHref('mailbox', site)}>Use the full form</a>}
      submit={{ label: 'Review and save', need: 'configure', run: review }}
    >
      <TextField
        label="Name"
        error={error}
        value={typed}
        onChange={(text) => {
          setTyped(text);
          setError(undefined);
        }}
      />
      {sites.length > 1 && (
        <SelectField
          label="Location"
          value={site ?? ''}
          onChange={setSite}
          options={sites.map((dn) => [dn, visible(nameOf(dn))])}
        />
      )}
      {address && <MadeAddress address={address} />}
    </Dialog>
  );
}
