// SPDX-License-Identifier: Apache-2.0
// One file of certificates or revocation lists: what is wrong, what is in use, and how to renew it.
import type { ComponentChildren } from 'preact';
import { count, nameOf } from '../../format';
import { Facts, Notice, PageHead, Section, Text, Time } from '../../ui';
import { fieldHref } from '../connectors/links';
import { commonName, isOfConsole, isOurs, purposeOf, STATES, userOf } from './words';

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
    Issuer: issuer === subject ? 'itself (self-signed)' : issuer,
    Begins: content['begins-ms'] && <Time ms={content['begins-ms']} precision="minute" />,
    Expires: content['ends-ms'] && <Time ms={content['ends-ms']} precision="minute" age />,
    Revokes: revoked !== undefined && count(revoked),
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
        . A peer that has pinned the old one must add the new one first.
      </>
    );
  if (file.attribute === 'revocation-lists')
    return <>Fetch the current lists from their authorities. x400d does not fetch them.</>;
  return (
    <>
      Get the new certificate from its owner. Keep the old one in the file while it is still shown.
    </>
  );
}

function Renewing({ file }: Props) {
  return (
    <Section title="To renew it">
      <ol class="certificates-steps">
        <li>
          <Obtain file={file} />
        </li>
        <li>
          On {file.node ? <Text>{file.node}</Text> : 'the machine'}, replace {path(file.file)}
          {file.key && <> and its key {path(file.key)}</>}.
        </li>
        <li>
          No restart is needed: it is read within {isOfConsole(file) ? '2 s' : '10 s'}, and this
          page then shows the new end. If it would work worse than the old one, that stays in use,
          and this page says why.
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
        <Text>{`${file.problem ? 'The file' : 'It'} ${file.text ?? 'is in order'}.`}</Text>
        {lacking && <Text>{` Without a usable certificate: ${lacking}.`}</Text>}
      </Notice>
      <Facts
        facts={{
          File: path(file.file),
          Key: path(file.key),
          Node: file.node,
          'Used by': isOfConsole(file) ? 'the console' : users,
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
