// SPDX-License-Identifier: Apache-2.0
// The control position of an AFTN gateway.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test, until } from '../harness/index.ts';

const MARKUP = '<img src=x onerror=alert(1)>';

test('job: keep a watch at the control position', async (world) => {
  const { mta, gateway, admin } = await world.aftn();
  gateway.arrive('SS IUTAMHAA', '181030 BAAAFTAA', `MAYDAY ${MARKUP}`);
  gateway.arrive('FF IUTAMHAB', '181031 BAAAFTAA', '(FPL-ABC123-IS\r\n-A320/M)');
  gateway.arrive('GG IUTAOPSX', '181032 BAAAFTAA', 'METAR BAAA');
  const ada = await world.signIn(admin, 'ada');
  const look = async (name: string) => process.env.SHOTS && ada.check(name);
  await ada.sees(/Distress message \(gateway G1\)/);
  await look('aftn-now');
  await ada.click(ada.link(/^AFTN/));
  await ada.sees('The channel from G1 to BAAAYFYX is up');
  await ada.click('Alarm: Distress message');
  await ada.sees('MAYDAY <3C>img src=x');
  await ada.check('aftn-case');
  await ada.click('Confirm');
  await ada.sees('ada has confirmed it');

  await ada.click('Back to the list');
  await ada.click(ada.row(/Unknown addressee.*181031/));
  await ada.click('Correct and send…');
  await ada.type('IUTAMH', ada.field('Addressees'));
  await ada.click('Send');
  await ada.sees('is not an eight-letter AFTN address');
  await look('aftn-correct');
  await ada.type('IUTAMHAA', ada.field('Addressees'));
  await ada.click('Send');
  await ada.sees('ada has corrected and sent FF 181031 BAAAFTAA to IUTAMHAA');
  await ada.click('Back to the list');
  await ada.click(ada.row(/Unknown addressee.*181032/));
  await ada.click('Add to the user table and convert…');
  await ada.type('control');
  await ada.click('Review and save');
  await ada.click('Add and convert');
  await ada.sees('ada has reconverted');

  await ada.click('Journal');
  await ada.type('181031 IUTAMHAA', ada.field('Filter'));
  await ada.press('Enter');
  await ada.seesNo(ada.row(/181030/));
  const saved = ada.page.waitForEvent('download');
  await ada.click('Export results');
  assert.match(readFileSync((await (await saved).path()) ?? '', 'utf8'), /by ada[^]*\| -A320\/M\)/);
  await ada.click(ada.row(/from AFTN.*181031/));
  await ada.sees(ada.role('region', 'In the AMHS').getByText(/delivered/i));
  await ada.sees(ada.role('grid', 'Related entries').getByText('BIA0002'));
  await ada.check('aftn-entry');

  await ada.click('Set numbers…');
  await ada.type('700', ada.field('Next number to send'));
  await ada.click('Set');
  await ada.click('Close channel…');
  await ada.click('Close channel');
  await ada.sees('The channel from G1 to BAAAYFYX is closed');
  await ada.click('Write…');
  await ada.type('svc back at noon', ada.field('Text'));
  await ada.sees(
    ada.role('region', 'Preview of the message sent by G1').getByText(/SVC BACK AT NOON/),
  );
  await look('aftn-write');
  await ada.click('Send');
  await ada.click('Open channel');
  await until('the centre has it', () =>
    /IBA0700\r\nGG BAAAYFYX[^]*SVC BACK AT NOON/.test(gateway.sent()),
  );
  await ada.sees('IBA0700');

  // The first page of a long search is empty, and the second is held back.
  let goOn: (() => Promise<void>) | undefined;
  await ada.page.route(/v1\/aftn\/journal\?/, async (route) => {
    if (route.request().url().includes('cursor=999')) goOn = () => route.continue();
    else
      await route.fulfill({
        json: { items: [], next: '999', 'reached-ms': Date.UTC(2020, 5, 15) },
      });
  });
  await ada.open('/aftn/G1/journal?q=181030');
  await ada.sees(/Still searching, now at .*2020/);
  await until('the second page is asked for', () => goOn);
  await goOn?.();
  await ada.sees(ada.row(/BIA0001/));
  await ada.seesNo(/Still searching/);

  // A dozen channels leave room for the cases. The last is down, so it is listed first.
  gateway.arrive('SS IUTAMHAA', '181040 BAAAFTAA', 'MAYDAY');
  await ada.sees('Alarm: Distress message');
  const [real] = await mta.api<Api.Gateway[]>('GET /v1/aftn/channels');
  const json = Array.from({ length: 12 }, (_, i) => ({
    ...real,
    gateway: `/cn=G${i + 1}`,
    name: `G${i + 1}`,
    channel: { ...real?.channel, state: i === 11 ? 'down' : 'up', 'own-waiting': i === 11 ? 3 : 0 },
  }));
  await ada.page.route(/v1\/aftn\/channels/, (route) => route.fulfill({ json }));
  await ada.open('/aftn/G1');
  const box = await ada.row(/181040/).boundingBox();
  assert.ok(box && box.y + box.height <= (ada.page.viewportSize()?.height ?? 0));
  const colours = await ada
    .role('group', 'Channels')
    .evaluate((all) => Array.from(all.children, (one) => getComputedStyle(one).backgroundColor));
  assert.equal(colours.length, 12);
  assert.notEqual(colours[0], colours[1]);
  await ada.sees('G12 (down)');
  await ada.sees('Queued in the gateway');
  await look('aftn-many');
  await ada.click(ada.row(/181040/));
  const action = await ada.role('button', 'Confirm').boundingBox();
  assert.ok(action && action.y + action.height <= (ada.page.viewportSize()?.height ?? 0));
});

test('with two gateways nothing is hidden, and letters are typed as on a teleprinter', async (world) => {
  const { mta, gateway, spare, admin } = await world.aftn({ withSpare: true });
  spare.arrive('GG IUTAMHAA', '181030 BAAAFTAA', 'METAR BAAA');
  spare.arrive('GG IUTAMHAA', '181031 QQAAFTAA', 'FROM NOWHERE');
  spare.arrive('GG IUTAMHAA', '181032 QQAAFTAA', 'FROM NOWHERE');
  const ada = await world.signIn(admin, 'ada', '/aftn/G1');
  const look = async (name: string) => process.env.SHOTS && ada.check(name);
  await ada.sees('G2 has 2 open cases');
  await ada.sees('No cases for G1 need attention');
  await look('aftn-two');
  await ada.open('/aftn/G1/journal?q=181030');
  await ada.sees(ada.role('grid', 'Entries of G2').getByText('BIA0001'));
  await look('aftn-search');
  async function exported(): Promise<string> {
    const saved = ada.page.waitForEvent('download');
    await ada.click('Export results');
    return readFileSync((await (await saved).path()) ?? '', 'utf8');
  }
  assert.match(await exported(), /METAR BAAA/);
  gateway.arrive('GG IUTAMHAA', '181030 BAAAFTAB', 'TAF BAAA');
  await ada.sees(ada.role('group', 'Channels').getByText('BIA0001'));
  await ada.open('/aftn/G1/journal?q=181030');
  for (const grid of ['Journal', 'Entries of G2'])
    await ada.sees(ada.role('grid', grid).getByText('BIA0001'));
  assert.match(await exported(), /^Journal of G1[^]*TAF BAAA[^]*Journal of G2[^]*METAR BAAA/);

  await ada.open('/aftn');
  await ada.click(ada.row(/Unknown originator.*181031/));
  await ada.sees(/“Send all similar messages again” is not possible now: QQAAFTAA has no mapping/);
  await look('aftn-again-alike');
  await ada.click('Confirm');
  await ada.sees(/the case remains open until the message is sent or abandoned/);
  await ada.click('Abandon the message…');
  await ada.click('Abandon');
  await ada.sees(/ada has abandoned the message/);
  await ada.click('Abandon all similar messages…');
  await ada.sees('The affected messages will not be sent');
  await look('aftn-alike');
  await ada.click('Abandon all');
  await ada.sees(/abandoned the messages, and closed 1 case/);
  await ada.click('Back to the list');
  await ada.sees('No cases for G2 need attention');
  await ada.click('Close channel…');
  await ada.sees(ada.role('dialog', 'Close the channel from G2 to BAAAYFYX'));

  const orderBoth = (action: string) =>
    Promise.all(['G1', 'G2'].map((g) => mta.api(`POST /v1/aftn/orders?gateway=${g}`, { action })));
  await orderBoth('close-channel');
  await ada.open('/mailboxes/tower');
  await ada.sees(ada.row(/METAR/).getByText('BAAAFTAA', { exact: true }));
  await look('aftn-mailbox');
  await ada.click('New message');
  await ada.type('baaazpzx BAAAZTZX');
  await ada.field('Text').fill('TO BOTH');
  await ada.field('Priority').selectOption('FF');
  await ada.click('Send');
  await until('it waits', async () => (await mta.api<Api.QueuePage>('GET /v1/queue')).total);

  // Each first page of tracking is empty, as it is behind very many newer messages.
  await ada.page.route(/v1\/track\/search\?(?!.*cursor=)/, (route) =>
    route.fulfill({ json: { items: [], next: Number.MAX_SAFE_INTEGER } }),
  );
  await ada.open('/aftn/G1/journal?q=priority:ff');
  await ada.sees(ada.role('grid', 'Tracked messages').getByText('FF', { exact: true }));
  await ada.sees(/only the newest messages and those queued for a channel/);
  await look('aftn-waiting');
  await orderBoth('open-channel');
  await until('the centre has it for both', () =>
    ['BAAAZPZX', 'BAAAZTZX'].every((to) => (gateway.sent() + spare.sent()).includes(to)),
  );

  await ada.page.unrouteAll();
  const tower = `${mta.space}; O=Centre; S=tower`;
  const labelled = 'a02231166b03130131af0f300d0604560105043005a0030201043008a006310016024869';
  const secret = await mta.api<{ 'mts-id': string }>('POST /v1/messages', {
    originator: tower,
    recipients: [{ address: tower }],
    content: Buffer.from(labelled, 'hex').toString('base64'),
  });
  await ada.open(`/aftn/G1/journal?q=${encodeURIComponent(secret['mts-id'])}`);
  await ada.sees(ada.role('grid', 'Tracked messages').getByText('[SECRET]'));
});

test('the way of eight letters is explained', async (world) => {
  const { mta, admin } = await world.aftn();
  await mta.ctl('aftn', 'route', 'to G1', 'BAAB', 'BAAAYMYX');
  const ada = await world.signIn(admin, 'ada');
  await ada.click(ada.link(/^Routes/));
  await ada.sees('BAAAYMYX');
  await ada.sees('Last success');
  await ada.check('routes-by-letters');
  await ada.type('BAABZTZX', ada.field('Address'));
  await ada.click('Find route');
  await ada.sees('BAABZTZX begins with BAAB');
  await ada.check('route-of-letters');
  await ada.click(ada.link(/^BAAB$/));
  await ada.sees('AFTN routes');

  await mta.ctl('add', 'mailbox', 'Ann Smith');
  await mta.ctl('aftn', 'user', 'IUTAANNX', 'Ann Smith');
  await ada.open('/mailboxes');
  await ada.sees(/IUTAANNX \(G=Ann/);
});

test('a message for the AFTN is shown as it will leave, before it is sent', async (world) => {
  const { gateway, admin } = await world.aftn();
  const ada = await world.signIn(admin, 'ada', '/mailboxes/tower');
  await ada.click('New message');
  await ada.type('BAAAZPZX');
  await ada.sees(/the AFTN requires the priority/);
  await ada.field('Priority').selectOption('GG');
  await ada.field('Text').fill('rwy 27 wet');
  await ada.sees(/GG BAAAZPZX\s\d{6} IUTAMHAA\sRWY 27 WET/);

  // Send is pressed before the answer about the last keys has come.
  let release: (() => void) | undefined;
  const pressed = new Promise<void>((resolve) => (release = resolve));
  await ada.page.route(/v1\/aftn\/preview/, (route) => pressed.then(() => route.continue()));
  await ada.field('Text').fill('rwy 27 wet 50%');
  await ada.role('button', 'Send').click();
  release?.();
  await ada.sees(/Not sent yet/);
  await ada.sees('The AFTN cannot carry these characters: %');
  await ada.check('aftn-preview');
  assert.equal(gateway.sent(), '');
  await ada.click('Send');
  await until('the centre has it', () => gateway.sent().includes('RWY 27 WET 50?'));
  gateway.arrive('GG IUTAMHAA', '181030 BAAAZPZX', 'THANKS');
  await ada.open('/mailboxes/tower');
  await ada.click(ada.row(/THANKS/));
  await ada.sees(/BAAAZPZX \(O=AFTN; OU1=BAAAZPZX;/);
});

test('a message through a neighbour is shown as the AFTN would carry it', async (world) => {
  const { mta, admin } = await world.aftn();
  await mta.ctl('add', 'connector', 'N', '--host', '127.0.0.1', '--port', '1', '--mta-name', 'N');
  await mta.ctl('aftn', 'route', 'N', 'BAAB');
  const ada = await world.signIn(admin, 'ada', '/mailboxes/tower');
  await ada.click('New message');
  await ada.type('BAABZPZX');
  await ada.field('Priority').selectOption('GG');
  await ada.field('Text').fill('wet 50%');
  await ada.sees(ada.role('region', 'Preview if relayed to the AFTN').getByText(/WET 50\?/));
});

test('a silence lists its messages, and withholds what cannot work', async (world) => {
  const { mta, gateway, admin } = await world.aftn({ checkInterval: 3 });
  gateway.arrive('GG IUTAMHAA', '181030 BAAAFTAA', 'LAST HEARD');
  await until('the gateway has it', async () => {
    const [channel] = await mta.api<Api.Gateway[]>('GET /v1/aftn/channels');
    return channel?.channel?.in.last;
  });
  for (const [priority, filed] of [
    ['FF', '181031'],
    ['SS', '181032'],
  ]) {
    const draft = { priority, 'filing-time': filed, originator: 'IUTAMHAA', text: 'LOST' };
    await mta.api('POST /v1/aftn/orders', {
      action: 'write',
      draft: { ...draft, addressees: 'BAAAFTAA' },
    });
  }
  const ada = await world.signIn(admin, 'ada');
  await until('the case lists both', async () => {
    const { items } = await mta.api<{ items: Api.AftnCase[] }>('GET /v1/aftn/cases');
    return items.some((c) => c.listed?.total === 2);
  });
  await ada.open('/aftn/G1/cases');
  await ada.click(ada.row(/DISTRESS \(SS\) IS IN DOUBT/));
  await ada.sees('2 messages in doubt');
  assert.match(await ada.role('grid', 'Messages in doubt').innerText(), /SS.*181032.*FF.*181031/s);
  await ada.sees(/“Send the messages again” is not possible now: the centre is silent/);
  await ada.sees(/no alternate route to BAAAFTAA/);
  await ada.check('aftn-in-doubt');
  await ada.click('Confirm');
  await ada.sees(/ada has confirmed it/);

  await ada.click('Abandon the listed messages…');
  await ada.sees('2 listed messages will not be sent again, including 1 distress message');
  await ada.click('Abandon');
  await ada.sees('ada has abandoned 2 messages');
});
