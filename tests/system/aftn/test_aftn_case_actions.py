# SPDX-License-Identifier: Apache-2.0
"""A message leaves its case only when it has been passed on, or when an operator abandons it."""
import contextlib
import re
import shlex
import shutil
import sqlite3

from aftn.outage_site import DAY, WITHOUT_ALTERNATE, OutageSite, offered, unavailable
from aftn.test_aftn_answers import SPARE
from aftn.test_aftn_position import seen, shell
from harness.aftn import CENTRE, Message
from harness.mta import wait_for


def test_a_silence_keeps_its_list_until_each_message_is_passed_on(circuit):
    site = OutageSite(circuit)
    x = site.x
    site.centre.recovers = False
    site.break_line('dead')
    plan, other_sender = site.lose(), site.lose(originator='AAAAMHAB')
    stranded, distress = site.lose(to=WITHOUT_ALTERNATE), site.lose('SS')
    site.notice_fault()
    case = site.only_case()
    assert site.listed(case) == [distress, plan, other_sender, stranded]
    assert (case['listed']['total'], case['listed']['distress']) == (4, 1)
    shown = shell(x, 'case', case['case'], '--gateway', 'G1')
    assert re.search(r'SS\s+180004 AAAAMHAA.*\n.*FF\s+180001 AAAAMHAA', shown) and 'is silent' in shown

    assert site.act(case, 'confirm')[0] == 0
    assert not site.only_case()['alarm'] and offered(site.only_case())[:2] == ['divert', 'give-up']
    for action in 'again', 'close', 'close-alike':
        assert site.act(case, action)[0] != 0
    assert 'is silent' in shell(x, 'act', 'again', '--filter', 'kind=silence', '--gateway', 'G1', status=1)

    site.restrict_originators('BAAAFTAA')
    assert 'originators' in unavailable(site.only_case())['divert']
    site.restrict_originators('AAAAMHAA')
    x.mta.ctl('connector', 'pause', 'to G2')
    assert re.search(r'to G2 is not working\); nothing was sent', site.act(case, 'divert')[1])
    x.mta.ctl('connector', 'resume', 'to G2')
    wait_for(lambda: 'divert' in offered(site.only_case()), 'the alternate works')
    assert re.search(r'diverted 2 messages; case \d+ still lists 2, because .* AAAAMHAB .* is not among',
                     site.act(case, 'divert')[1])
    wait_for(lambda: site.arrived(x.second_centre) == [distress, plan], 'distress goes first')
    site.restrict_originators()
    assert re.search('diverted 1 message;.* no alternate route to BCAAFTAA', site.act(case, 'divert')[1])
    assert site.listed() == [stranded]

    site.centre.recovers = True
    site.repair()
    wait_for(lambda: not site.cases(), 'the centre has requested the last message')
    wait_for(lambda: site.arrived_anywhere() == set(site.names.values()), 'all have arrived')
    assert site.arrived()[1:] == [stranded]
    site.wait_reports()


def test_a_list_outlasts_copies_for_other_addressees_and_the_retention(circuit):
    site = OutageSite(circuit)
    site.centre.recovers = False
    site.break_line('dead')
    plan = site.lose()
    site.notice_fault()
    site.repair()
    [message] = site.only_case()['listed']['messages']
    site.x.mta.ctl('aftn', 'again', message['entry'], '--to', 'BAAAFTAB', '--gateway', 'G1')
    site.wait_arrival(plan)
    assert site.listed() == [plan]

    site.reconfigure({'check-interval': 0, 'journal-retention': 30})
    for _ in range(3):
        site.x.calendar.advance(20 * DAY)
        site.restart()
        assert site.listed() == [plan]
    assert site.x.ask(f'/v1/aftn/journal/{message["entry"]}', gateway='G1')


def execute(site, statement):
    with contextlib.closing(sqlite3.connect(site.x.gateway.state / 'state.db', timeout=60)) as db, db:
        return db.execute(statement).fetchall()


def test_a_complaint_rings_only_when_a_message_is_at_stake(circuit):
    site = OutageSite(circuit)
    site.break_line('deaf')
    site.x.mta.ctl('aftn', 'write', '--text', 'SVC TEST', '--gateway', 'G1')
    wait_for(lambda: site.discarded, 'the service message is lost')
    wait_for(lambda: not execute(site, 'SELECT 1 FROM journal WHERE state != 0'), 'it counts as sent')
    site.notice_fault()
    assert not site.cases()
    plan = site.lose(to=WITHOUT_ALTERNATE)
    assert site.only_case()['alarm'] and site.listed() == [plan]


def test_the_connection_whose_failure_begins_a_probation_is_in_doubt(circuit):
    site = OutageSite(circuit)
    site.break_line('tunnel')
    plan = site.lose()
    site.notice_fault()
    case = site.only_case()
    assert site.listed(case) == [plan] and 'again' in unavailable(case)
    [message] = case['listed']['messages']
    assert 'nothing was sent' in shell(site.x, 'again', message['entry'], '--gateway', 'G1', status=1)
    assert 'diverted 1 message, and closed' in site.act(case, 'divert')[1]
    site.wait_arrival(plan, site.x.second_centre)
    assert 'queued until' in shell(site.x, 'again', message['entry'], '--gateway', 'G1')


def test_a_kill_at_the_start_of_a_probation_loses_no_case(circuit):
    """A trigger keeps the gateway from opening the case before it is killed."""
    site = OutageSite(circuit)
    site.break_line('tunnel')
    plan = site.lose()
    execute(site, "CREATE TRIGGER no_cases BEFORE INSERT ON cases BEGIN SELECT RAISE(ABORT, 'not yet'); END")
    site.centre.close()
    wait_for(lambda: execute(site, "SELECT 1 FROM kept WHERE kind = 'probation'"), 'the probation is saved')
    site.x.gateway.kill()
    execute(site, 'DROP TRIGGER no_cases')
    site.x.gateway.start()
    assert site.listed(site.only_case()) == [plan]
    site.restart()
    assert site.listed() == [plan]


def test_listed_distress_is_not_abandoned_in_bulk(circuit):
    site = OutageSite(circuit)
    site.centre.recovers = False
    for message in ['SS'], ['FF', WITHOUT_ALTERNATE]:
        site.break_line('dead')
        site.lose(*message)
        site.notice_fault()
        site.repair()
    with_distress, without = sorted(site.cases(), key=lambda case: int(case['case']))
    [distress] = site.listed(with_distress)
    for case in with_distress, without:
        site.act(case, 'confirm')
    assert 'give-up-alike' not in offered(site.show(with_distress))
    assert 'lists a distress message' in site.act(without, 'give-up-alike')[1]
    assert site.listed() == [distress]
    bulk = '--filter', 'kind=silence', '--gateway', 'G1'
    assert 'DISTRESS' in shell(site.x, 'act', 'give-up', *bulk, status=1)
    shell(site.x, 'act', 'divert', *bulk)
    site.wait_arrival(distress, site.x.second_centre)


def test_a_held_message_stays_in_its_case_until_it_can_be_sent(circuit):
    x = circuit()
    x.centre.send(Message('SVC PLEASE CALL', originator=CENTRE))
    held = seen(x, 'service')
    assert 'remains open' in shell(x, 'act', held['case'], 'answer', '--text', 'WILL DO')
    x.mta.ctl('set', 'to G1', 'originators=/C=XX/ADMD=ICAO/PRMD=NOBODY/S=Nobody/')
    assert 'pass-on' not in offered(seen(x, 'service'))
    assert 'originators' in shell(x, 'act', held['case'], 'pass-on', status=1)
    x.mta.ctl('set', 'to G1', 'originators=')
    shell(x, 'act', held['case'], 'pass-on')
    assert [message.text for message in x.tester.messages()] == ['SVC PLEASE CALL']


def test_the_commands_in_a_case_work_with_two_gateways(circuit):
    x = circuit(second=SPARE)
    x.gateway.stop()
    shutil.copytree(x.gateway.state.rename(x.directory / 'original'), x.gateway.state)
    x.gateway.start()
    [case] = x.ask('/v1/aftn/cases', gateway='G1')['items']
    wait_for(lambda: 'Case 1' in x.mta.run('--brief', 'mailbox', 'list', 'control')[1], 'the copy arrives')
    copy = x.mta.run('mailbox', 'read', 'control', 'last')[1]
    commands = re.findall(r'x400ctl ([^;\n]*)', f'{copy[copy.index("This is a copy"):]}\n{case["text"]}')
    assert len(commands) == 2
    for command in commands:
        status, out, err = x.mta.run(*shlex.split(command))
        assert status == 0, (command, out, err)
    assert 'one of G1, G2' in shell(x, 'case', case['case'], status=1)
