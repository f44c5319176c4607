// SPDX-License-Identifier: Apache-2.0
// A connector's hosts, its test, and what routes to it.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { shared, test, until } from '../harness/index.ts';

/** London expects Paris at the address of Berne, which could take any mail for France. */
const scene = shared(async (world) => {
  const [london, paris, berne] = [
    await world.mta('London'),
    await world.mta('Paris'),
    await world.mta('Berne'),
  ];
  await paris.connect(london).start();
  await london
    .seed('/o=Acme/ou=Lyon', { gdi: { country: 'FR', admd: ' ', prmd: 'LYON' } })
    .connect(paris, { 'remote-hosts': [berne.address] })
    .connect(berne, {
      'remote-hosts': ['localhost'],
      'address-spaces': [berne.space, { space: 'C=FR; A=*', cost: 10 }, 'C=CH; DDA:desk=*'],
    })
    .start();
  return { london, paris, berne, admin: await world.console(london) };
});

test('a viewer sees what routes here, and how names resolve', async (world) => {
  const { london, paris, admin } = await scene();
  const vera = await world.signIn(admin, 'vera', '/connectors/to-berne/stack');
  await vera.sees(/Resolves to .*127\.0\.0\.1/);
  await vera.click('Connected Sites');
  await vera.sees(vera.row(/P=LYONLyon10this connectorNo alternative route/));
  await vera.sees(vera.row(/C=FR; A=\*–10this connector/));
  await vera.sees(vera.row(/P=PARIS–10to Paris.*less specific/));
  await vera.sees(vera.row(/desk.*Look up an address/));
  await vera.seesNo(vera.row('LONDON'));
  await vera.check('connected-sites');
  await vera.open(`/directory${london.connector(paris)}/connected-sites`);
  await vera.sees(vera.row(/P=PARIS.*this connectorNo alternative route/));
  await london.ctl('set', 'to Berne', `address-spaces+={space: "${paris.space}", cost: 50}`);
  await vera.page.reload();
  await vera.sees(vera.row(/P=PARIS.*this connectorAlternative route: to Berne/));
  await vera.seesNo(vera.row('LYON'));
});

test('a rejected address is added in one dialog, and an unsaved draft is kept', async (world) => {
  const { london, paris, berne, admin } = await scene();
  const accepted = async () =>
    (await paris.api<Api.Ping>('POST /v1/ping', { connector: paris.connector(london) })).ok;
  // After fewer refusals the pages would change by themselves, 30 s later.
  for (let times = 0; times < 3; times++) assert.ok(!(await accepted()));
  const ada = await world.signIn(admin, 'ada', '/connectors/to-paris/stack');
  await ada.type('no name', ada.field('Remote hosts 2'));
  await ada.sees('This is not a valid host name');
  await ada.type('localhost', ada.field('Remote hosts 2'));
  await ada.sees(/Resolves to .*127\.0\.0\.1/);
  await ada.sees('Not saved yet.');
  await ada.check('hosts');
  const hosts = async () =>
    (await london.api<Api.DirectoryObject>(`GET /v1/objects${london.connector(paris)}`)).object[
      'remote-hosts'
    ];
  await ada.click(ada.role('navigation', 'Pages').getByRole('link', { name: 'Overview' }));
  await ada.click('Add this address');
  await ada.click('Cancel');
  assert.deepEqual(await hosts(), [berne.address]);
  await ada.click('Add this address');
  await ada.sees('will accept inbound connections');
  await ada.check('add-host');
  await ada.click('Apply');
  await ada.sees('Applied.');
  assert.deepEqual(await hosts(), [berne.address, `${paris.address}/32`]);
  await ada.page.goBack();
  await ada.click('Review and save');
  await ada.click('Merge and apply');
  await ada.sees('Inbound only');
  assert.deepEqual(await hosts(), [berne.address, `${paris.address}/32`, 'localhost']);
  assert.ok(await accepted());
});

test('a test shows its steps as they come', async (world) => {
  const { london, paris, admin } = await scene();
  const ada = await world.signIn(admin, 'ada', '/connectors/to-paris/stack');
  const stages = (hasText: RegExp) => ada.sees(ada.page.locator('.test-stages', { hasText }));
  // A relay that holds back the answers of Paris.
  const relay = createServer().listen(0, paris.address).unref();
  await once(relay, 'listening');
  const called = once(relay, 'connection');
  await ada.type(paris.address, ada.field('Remote hosts 1'));
  await ada.type(String((relay.address() as AddressInfo).port), ada.field('Remote port'));
  await ada.click('Test connection');
  const [near] = (await called) as [Socket];
  relay.close();
  const far = connect({ host: paris.address, port: paris.port, localAddress: london.address });
  for (const socket of [near, far]) socket.unref().on('error', () => socket.destroy());
  near.pipe(far);
  await stages(/TCPokTransportwaitingSessionnot reached/);
  await ada.sees(ada.row(/TCP to .*: connected/));
  await until('Paris confirms the transport connection', async () => far.readableLength);
  near.write(far.read() as Buffer);
  await stages(/TransportokSessionwaiting/);
  assert.ok(await ada.button('Test again').isDisabled());
  far.pipe(near);
  await ada.sees('The test passed');
  await stages(/MTA bindok/);
  await ada.check('test-passed');
});

test('mail is collected on order, and a failure shows', async (world) => {
  const [london, paris] = [await world.mta('London'), await world.mta('Paris')];
  await paris.connect(london).start();
  await london.connect(paris, { 'two-way-alternate': true, collect: 'always' }).start();
  const otto = await world.signIn(await world.console(london), 'otto', '/connectors/to-paris');
  await otto.sees(/collection has been failing since.*rejected the dialogue mode.*Next collection/);
  await otto.check('collecting');
  await otto.click('More');
  await otto.click('Collect mail now');
  await otto.sees(/Collecting mail via/);
});
