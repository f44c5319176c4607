// SPDX-License-Identifier: Apache-2.0
// One file of certificates or revocation lists: what is wrong, what is in use, and how to renew it.
import type { ComponentChildren } from 'preact';
import { count, nameOf } from '../../format.ts';
import { Facts, Notice, PageHead, Section, Text, Time } from '../../ui/index.ts';
import { fieldHref } from '../connectors/links.ts';
import { commonName, isOfConsole, isOurs, purposeOf, STATES, userOf } from './words.ts';

interface Props {
  file: Api.Certificate;
}

const path = (name?: string) =>
  name && (
    <code>
      <Text>{name}</Text>
    </code>
  );

function Content({ content }: { content: Api.CertificateContent }) {
  const { subject, names, issuer, revoked, fingerprint } = content;
  const facts = {
    Subject: subject,
    Names: names,
    Issuer: issuer === subject ? 'self-signed' : issuer,
    'Valid from': content['begins-ms'] && <Time ms={content['begins-ms']} precision="minute" />,
    Expires: content['ends-ms'] && <Time ms={content['ends-ms']} precision="minute" age />,
    'Revoked certificates': revoked !== undefined && count(revoked),
    'SHA-256': fingerprint && <small>{fingerprint}</small>,
  };
  return (
    <div class="certificates-content">
      <Facts facts={facts} />
    </div>
  );
}

function Obtain({ file }: Props) {
  const [first] = file.contents;
  if (isOurs(file))
    return (
      <>
        Get a new certificate
        {first?.names && (
          <>
            {' '}
            for <Text>{first.names}</Text>
          </>
        )}
        {first && first.issuer !== first.subject && (
          <>
            {' '}
            from <Text>{commonName(first.issuer)}</Text>
          </>
        )}
        . Partners that have pinned the old certificate must add the new one first.
      </>
    );
  if (file.attribute === 'revocation-lists')
    return (
      <>
        Download the current revocation lists from the CAs. x400d does not download them
        automatically.
      </>
    );
  return (
    <>
      Get the new certificate from its owner. Keep the old certificate in the file for as long as
      the remote side still presents it.
    </>
  );
}

function Renewing({ file }: Props) {
  return (
    <Section title="How to renew">
      <ol class="certificates-steps">
        <li>
          <Obtain file={file} />
        </li>
        <li>
          On {file.node ? <Text>{file.node}</Text> : 'the host'}, replace {path(file.file)}
          {file.key && <> and its key {path(file.key)}</>}.
        </li>
        <li>
          No restart is required. The file is reloaded within {isOfConsole(file) ? '2 s' : '10 s'},
          and this page then shows the new expiry date. If the new file would introduce a problem,
          the previous version remains in use and this page shows the reason.
        </li>
      </ol>
    </Section>
  );
}

/** The children are the page's actions. */
export function CertificateFile({ file, children }: Props & { children: ComponentChildren }) {
  const users = file['used-by'].map((dn, at) => (
    <span key={dn}>
      {at > 0 && ', '}
      <a href={fieldHref(dn, file.attribute)}>
        <Text>{userOf(dn)}</Text>
      </a>
    </span>
  ));
  const lacking = file.connectors?.map(nameOf).join(', ');
  return (
    <>
      <PageHead title={purposeOf(file)} up={{ href: '/certificates', label: 'Certificates' }}>
        {children}
      </PageHead>
      <Notice tone={STATES[file.state][0]}>
        <Text>{`${file.problem ? 'The file' : 'It'} ${file.text ?? 'is valid'}.`}</Text>
        {lacking && <Text>{` Connectors without a usable certificate: ${lacking}.`}</Text>}
      </Notice>
      <Facts
        facts={{
          File: path(file.file),
          Key: path(file.key),
          Node: file.node,
          'Used by': isOfConsole(file) ? 'web console' : users,
        }}
      />
      {file.state !== 'ok' && <Renewing file={file} />}
      {file.contents.length > 0 && (
        <Section title="In use">
          {file.contents.map((content, at) => (
            <Content key={at} content={content} />
          ))}
          {file['more-contents'] && (
            <p class="dim">The file has {count(file['more-contents'])} more.</p>
          )}
        </Section>
      )}
      {file.state === 'ok' && <Renewing file={file} />}
    </>
  );
}
