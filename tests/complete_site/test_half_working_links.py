# SPDX-License-Identifier: Apache-2.0
"""A partner's link and an AFTN circuit without ACK accept connections, but carry no mail."""
import contextlib
import socket
import threading

from harness.half_working import PIECE, Relay, follows_bind, reset
from harness.mta import wait_for

from . import outside
from .services import BERNE, PARIS
from .traffic import PATIENCE

CUT_OFF = 'paris', 'aftn'


@contextlib.contextmanager
def dead_tunnel(centre):
    """Connects to the gateway in place of the centre, discards what it gets, and resets the connection."""
    def run():
        while not stopping.wait(0.2):
            with contextlib.suppress(OSError), socket.create_connection(centre.address, 1) as connection:
                with contextlib.suppress(TimeoutError):
                    connection.recv(PIECE)
                reset(connection)

    stopping, thread = threading.Event(), threading.Thread(target=run)
    centre.close()
    thread.start()
    try:
        yield
    finally:
        stopping.set()
        thread.join()
        centre.open()


def links_on_probation(site):
    gateways = site.answering_host().get('/v1/gateways')
    circuits = [gateway for gateway in gateways if gateway.get('other-side', {}).get('probation')]
    return len(circuits) + ('on probation' in str(site.ctl(f"route '{PARIS.user('bob')}'")))


def test_mail_stays_queued_and_health_fails_until_the_links_work(site_class, tmp_path, same_day):
    with site_class(tmp_path) as site, \
            Relay((PARIS.address, PARIS.port), 'resets', follows_bind, source=outside.ADDRESS) as link:
        traffic = site.traffic
        site.shell(f'x400ctl set Paris remote-port={link.address[1]}')
        site.shell('x400ctl set --class server IUT-REGION alert-grace=0')
        # The ledger would find any mail for Paris that took this default route.
        site.shell(f"""x400ctl set Berne 'address-spaces=["{BERNE.space}", "*"]'""")
        traffic.send_round()
        traffic.check()

        link.begin()
        with dead_tunnel(traffic['aftn'].centre):
            wait_for(lambda: links_on_probation(site), 'the circuit is on probation', PATIENCE, every=1)
            entries = traffic.send_round()
            wait_for(lambda: links_on_probation(site) == 2, 'both links are', PATIENCE, every=1)
            entries += traffic.send_round()
            others = [entry for entry in entries if not set(entry.path[:2]) & set(CUT_OFF)]
            traffic.wait(lambda: traffic.collect() or all(entry.arrivals for entry in others),
                         'other mail arrives', traffic.hurry_counterparts)
            assert {alert['rule'] for alert in site.alerts()} >= {'gateway-blocked', 'transfers-fail'}
            assert not [entry for entry in entries
                        if entry.path.destination in CUT_OFF and (entry.arrivals or entry.reports)]
        link.end()

        traffic.check()
        wait_for(lambda: not links_on_probation(site), 'the probations end', PATIENCE, every=1)
