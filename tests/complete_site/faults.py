# SPDX-License-Identifier: Apache-2.0
"""The rows of the fault matrix. Each is a function that plants a fault, yields, and then fixes the fault as
an operator would. It leaves the retrying to the programs."""
import contextlib
import dataclasses
import typing

from harness import aftn, rabbitmq
from harness.mta import wait_for
from harness.p1client import P1Error
from harness.pacemaker import PATIENCE
from harness.site import Place

from . import certificates, endpoints, services
from .month import OSLO, CollectingPartner
from .services import BERNE, PARIS
from .time_lapse import DAY, FORMS, HOUR, MINUTE, ActiveActive

SPOOL = endpoints.Folders.SPOOL
AT_ONCE, AFTER_GRACE = 5 * MINUTE, 45 * MINUTE  # Both include the length of the last steps.
MATRIX = {}


@dataclasses.dataclass
class Fault:
    story: typing.Callable
    rule: str
    objects: list  # a part of the ID of each alert
    within: int  # seconds until the notification
    beside: str  # another fault of the same program


def row(rule, *objects, within=AT_ONCE, beside):
    def enter(story):
        MATRIX[story.__name__] = Fault(story, rule, list(objects or [rule]), within, beside)
        return story
    return enter


@contextlib.contextmanager
def site_for_faults(kind, directory):
    site = FORMS[kind](directory)
    site.more_drop_partners = {'closed-down': PARIS.user('unknown')}
    with site:
        site.traffic.add(endpoints.Endpoint(site, 'closed-down'))
        site.network.take_address('outside', OSLO.address)
        services.add_partner(site.service_host(), OSLO, 'two-way-alternate=true')
        site.traffic.add(CollectingPartner(site, site.clock))
        site.traffic.send_round()
        site.advance_to(site.now() + HOUR)
        site.traffic.check()
        yield site


def send_bouncing(site, source, destination, count):
    for _ in range(count):
        site.traffic.send(source, destination, address=site.traffic[destination].address)


def connect(partner, password):
    with partner.tester.client() as client:
        client.bind(partner.place.name, password)
        client.release()


def is_reported(site, cause):
    gateways = site.service_host().get('/v1/gateways')
    return any(fault['cause'] == cause for gateway in gateways for fault in gateway.get('faults', ()))


def wait_reported(site, cause):
    wait_for(lambda: is_reported(site, cause), f'a gateway reports the cause "{cause}"', PATIENCE, every=0.5)


def stopped(site, unit, part):
    with site.without(part):
        site.stop_service(unit)
        yield
        site.start_service(unit)


# ---- x400d --------------------------------------------------------------------------------------

@row('cannot-open', 'Berne', within=AFTER_GRACE, beside='x400d_sends_wrong_password')
def x400d_partner_is_down(site):
    site.traffic['berne'].close()
    site.traffic.send('ann', 'berne')
    yield
    site.traffic['berne'].reopen()


@row('cannot-open', 'Oslo', beside='x400d_gets_wrong_password')
def x400d_sends_wrong_password(site):
    site.shell('echo mistyped | x400ctl set Oslo local-mta-password')
    site.traffic.send('ann', 'oslo')
    yield
    site.shell('x400ctl set Oslo "local-mta-password=$(x400ctl partner --password)"')


@row('cannot-receive', 'Berne', beside='x400d_partner_is_down')
def x400d_gets_wrong_password(site):
    with contextlib.suppress(P1Error):
        connect(site.traffic['berne'], 'mistyped')
    yield
    site.traffic.send('berne', 'ann')


@row('bounces-mailbox', 'Desk', beside='x400d_has_no_route')
def x400d_mailbox_is_full(site):
    site.shell('x400ctl set Desk quota=1')
    send_bouncing(site, 'paris', 'console', 6)
    yield
    site.shell('x400ctl set Desk quota=0')
    for _ in range(3):
        site.traffic.send('paris', 'console')


@row('no-route', beside='x400d_mailbox_is_full')
def x400d_has_no_route(site):
    site.shell(f"x400ctl set Berne 'address-spaces={BERNE.space.replace('BERNE', 'BERN')}'")
    send_bouncing(site, 'ann', 'berne', 6)
    yield
    site.shell(f"x400ctl set Berne 'address-spaces={BERNE.space}'")


@row('cannot-receive', 'Newcomer', beside='x400d_gets_wrong_password')
def x400d_partner_binds_and_leaves(site):
    """The rule applies only to a partner that has never sent any mail."""
    number = len(site.traffic.endpoints)
    place = Place(f'newcomer{number}', f'192.0.2.{100 + number}', 102, 'PT')
    site.network.take_address('outside', place.address)
    services.add_partner(site.service_host(), place)
    site.traffic.add(endpoints.Partner(site, place))
    for _ in range(8):
        site.advance_to(site.now() + 20 * MINUTE)
        connect(site.traffic[place.name], place.password)
    yield
    site.traffic.send(place.name, 'ann')


@row('backup-failed', beside='x400d_ldap_sync_fails')
def x400d_backup_fails(site):
    host = site.service_host()
    host.shell('mount -m -t tmpfs -o size=16k full /var/backups/x400d; ! systemctl start x400-backup')
    yield
    host.shell('umount /var/backups/x400d; systemctl start x400-backup')


@row('disk', beside='x400d_backup_fails')
def x400d_disk_fills(site):
    if isinstance(site, ActiveActive):  # The guide's database-limit of 50 GB is too much to fill.
        site.shell('x400ctl set --class server IUT-REGION minimum-free-disk=30000')
        yield
        site.shell('x400ctl set --class server IUT-REGION minimum-free-disk=10')
        return
    size, free = map(int, site.shell('df -B1 --output=size,avail /var/lib/x400d').split()[2:])
    site.shell(f'fallocate -l {free - size * 8 // 100} /var/lib/x400d/ballast')
    yield
    site.shell('rm /var/lib/x400d/ballast')


@row('source', within=2 * HOUR, beside='x400d_gets_wrong_password')
def x400d_ldap_sync_fails(site):
    with site.without('ldap'):
        site.service_host().shell('sed -i s/^/x/ /etc/x400d/ldap.password')
        yield
        site.service_host().shell('sed -i s/^x// /etc/x400d/ldap.password; systemctl start x400-sync')


# ---- x400-admin and the mail API ----------------------------------------------------------------

def use_new_token(site, options=''):
    """This replaces the previous token, which is not revoked."""
    site.service_host().shell(f"""
        token=$(x400ctl token create job{site.now():.0f} Desk {options})
        curl -fksS --noproxy '*' -H "Authorization: Bearer $token" \\
            https://{site.service_address}:8443/api/v1/mail/inbox""")


@row('token', beside='mail_api_certificate_has_expired')
def mail_api_token_expires_soon(site):
    use_new_token(site, '--expires 6h')
    site.advance_to(site.now() + 4.5 * HOUR)
    yield
    use_new_token(site)


@row('token', beside='mail_api_certificate_has_expired')
def mail_api_token_has_expired(site):
    """The warning period is shorter than the delay of a notification."""
    site.prepare_long_step(2 * MINUTE)
    use_new_token(site, '--expires 60s')
    site.step(2 * MINUTE)
    yield
    use_new_token(site)


@row('certificate', beside='mail_api_token_has_expired')
def mail_api_certificate_has_expired(site):
    """One step of the clock skips the warning period."""
    def is_loaded():
        site.step(5)
        return certificates.in_use(site, is_of_console=True)['ends-ms'] != file['ends-ms']

    site.prepare_long_step(12 * MINUTE)
    file = certificates.in_use(site, is_of_console=True)
    certificates.install(site, file, *certificates.issue(site, (0, 10 * MINUTE / DAY)))
    wait_for(is_loaded, 'the console loads the certificate', PATIENCE)
    site.step(10 * MINUTE)
    yield
    certificates.install(site, file, *certificates.issue(site, (0, 365)))


@row('uncollected', 'ERP', beside='mail_api_token_has_expired')
def mail_api_application_stops_collecting(site):
    site.traffic.send('paris', 'application')
    site.wait_at_rest()
    # A timer runs only once in each step, so the steps must be short when the day is over.
    site.advance_to(site.now() + DAY - MINUTE)
    yield
    site.traffic.collect('application')


# ---- x400gw -------------------------------------------------------------------------------------

@row('gateway-blocked', 'Internet', within=AFTER_GRACE, beside='x400gw_socket_is_removed')
def x400gw_postfix_is_away(site):
    for _ in stopped(site, 'postfix', 'postfix'):
        site.traffic.send('ann', 'internet')
        yield


@row('gateway-blocked', 'Internet', beside='x400gw_postfix_is_away')
def x400gw_socket_is_removed(site):
    """The gateway checks its sockets in real time."""
    site.service_host().shell('mv /run/x400gw/lmtp{,.moved}')
    wait_reported(site, 'sockets')
    yield
    site.service_host().shell('mv /run/x400gw/lmtp{.moved,}; postqueue -f || true')
    wait_for(lambda: not is_reported(site, 'sockets'), 'the gateway finds its socket', PATIENCE, every=0.5)


@row('gateway-stopped', 'Internet', beside='x400gw_postfix_is_away')
def x400gw_is_stopped(site):
    for _ in stopped(site, 'x400gw', 'Internet'):
        site.traffic.send('ann', 'internet')
        yield


# ---- x400aftn -----------------------------------------------------------------------------------

def act_on_cases(site, kind, action):
    host = site.service_host()
    cases = wait_for(lambda: host.get('/v1/aftn/cases', gateway='G1'), 'the gateway lists its cases')
    for case in cases['items']:
        if case['kind'] == kind:
            host.shell(f'x400ctl aftn act {case["case"]} {action} --gateway G1')


def end_silence_cases(site):
    """The ledger checks that the listed messages have arrived. A command may fail, because the gateway
    closes a case with an empty list by itself."""
    host = site.service_host()

    def are_closed():
        found = host.get('/v1/aftn/cases', gateway='G1')
        silences = [case for case in found['items'] if case['kind'] == 'silence'] if found else []
        for case in silences:
            action = 'give-up' if 'listed' in case else 'confirm'
            host.run(f'x400ctl aftn act {case["case"]} {action} --gateway G1')
        return found and not silences
    wait_for(are_closed, 'no silence case is open', every=0.5)


@row('gateway-blocked', 'G1', beside='x400aftn_has_a_case')
def x400aftn_circuit_is_down(site):
    with site.without('G1'):
        site.traffic['aftn'].centre.close()
        site.step(5)  # On a circuit without ACK, a message that is sent at once would be in doubt.
        site.traffic.send('tower', 'aftn')
        yield
        site.traffic['aftn'].centre.open()
        site.traffic['aftn'].send_check()
    end_silence_cases(site)


@row('gateway-stopped', 'G1', beside='x400aftn_has_a_case')
def x400aftn_is_stopped(site):
    for _ in stopped(site, 'x400aftn', 'G1'):
        site.traffic.send('tower', 'aftn')
        yield
    site.traffic['aftn'].send_check()


@row('aftn-cases', 'G1', beside='x400aftn_has_an_alarm')
def x400aftn_has_a_case(site):
    centre = site.traffic['aftn']
    centre.transmit(aftn.Message('PLEASE CALL', 'GG', ('IUTAYFYG',), centre.letters, centre.filing_time()))
    yield
    act_on_cases(site, 'for-operator', 'close')


@row('aftn-alarm', 'G1', beside='x400aftn_has_a_case')
def x400aftn_has_an_alarm(site):
    centre, tower = site.traffic['aftn'], site.traffic['tower']
    centre.transmit(aftn.Message('SVC CALL', 'FF', (tower.letters,), centre.letters, centre.filing_time()))
    yield
    act_on_cases(site, 'service', 'give-up')


# ---- x400swim -----------------------------------------------------------------------------------

def missing_queue(site, name):
    broker = site.outside.broker
    del broker.queues[name]
    broker.write_definitions()
    broker.ctl('delete_queue', name)
    yield
    broker.add_queue(name, rabbitmq.PRIORITY)


@row('gateway-blocked', 'SWIM', 'MET', beside='x400swim_source_is_missing')
def x400swim_broker_is_down(site):
    site.outside.broker.kill()
    site.traffic.send('weather', 'swim')
    yield
    site.outside.broker.start()


@row('gateway-blocked', 'SWIM', beside='x400swim_source_is_missing')
def x400swim_target_is_missing(site):
    for _ in missing_queue(site, 'from-amhs'):
        site.step(15)  # RabbitMQ 3 discards messages until the gateway checks the queue again.
        site.traffic.send('weather', 'swim')
        yield


@row('gateway-blocked', 'SWIM', beside='x400swim_target_is_missing')
def x400swim_source_is_missing(site):
    for _ in missing_queue(site, 'to-amhs'):
        wait_reported(site, 'source')  # The broker ends the link in real time.
        yield


@row('gateway-stopped', 'SWIM', beside='x400swim_source_is_missing')
def x400swim_is_stopped(site):
    yield from stopped(site, 'x400swim', 'SWIM')


# ---- x400drop -----------------------------------------------------------------------------------

@row('folders', 'EDI', beside='x400drop_sender_is_unknown')
def x400drop_order_bounces(site):
    site.traffic.send('folders', 'closed-down', address=PARIS.user('unknown'))
    yield
    site.service_host().shell(f'rm {SPOOL}/closed-down/failed/*')
    for _ in range(3):  # If most mail to Paris bounced, that would be a second fault.
        site.traffic.send('folders', 'paris')


@row('folders', 'EDI', beside='x400drop_order_bounces')
def x400drop_sender_is_unknown(site):
    site.traffic.send('berne', 'folders')
    yield
    site.traffic.collect('folders')


@row('folders', 'EDI', within=DAY + HOUR, beside='x400drop_order_bounces')
def x400drop_file_is_not_collected(site):
    site.traffic.send('paris', 'folders')
    yield
    site.traffic.collect('folders')


@row('folders', 'EDI', within=AFTER_GRACE, beside='x400drop_sender_is_unknown')
def x400drop_former_partner_has_a_file(site):
    site.service_host().shell(f'cd {SPOOL}; install -d -o x400drop -g x400drop former/{{,in,out,status}};'
                              'echo order >former/out/order')
    yield
    site.service_host().shell(f'rm -r {SPOOL}/former')


@row('folders-stopped', 'EDI', beside='x400drop_order_bounces')
def x400drop_is_stopped(site):
    yield from stopped(site, 'x400drop', 'folders')
