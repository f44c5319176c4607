// SPDX-License-Identifier: Apache-2.0
// The people of the site: mailboxes, lists and contacts.
import { navigate } from '../../router';
import { Button, PageHead } from '../../ui';
import { newHref } from '../directory/names';

export default function People() {
  return (
    <>
      <PageHead title="People">
        <Button need="configure" onClick={() => navigate(newHref('mailbox'))}>
          New mailbox
        </Button>
      </PageHead>
    </>
  );
}
