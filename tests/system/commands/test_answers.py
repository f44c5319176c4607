# SPDX-License-Identifier: Apache-2.0
"""x400ctl answers people in sentences, and gives scripts its listings."""
import os
import re
import shlex
import subprocess

import pytest

from harness.mta import HANGS, X400CTL, wait_for
from commands.test_queue import on_terminal

ANN, BOB = 'S=ann; O=Test; P=LONDON; A= ; C=GB', 'S=bob; O=Test; P=PARIS; A= ; C=FR'


def brief(mta, *command):
    """The lines that a person gets, each with single blanks."""
    text = mta.run('--brief', *command)[1]
    assert '/C=' not in re.sub(r'\[.*?\]', '', text) and '/cn=' not in text.split('What to do')[0], text
    return [' '.join(line.split()) for line in text.splitlines()]


def paste(mta, lines):
    """Runs the first suggested command as a shell reads it."""
    command = next(line for line in lines[lines.index('What to do:'):] if line.startswith('x400ctl '))
    assert str(mta.socket) in command
    return subprocess.run(['sh', '-c', str(X400CTL) + command.removeprefix('x400ctl')], capture_output=True,
                          text=True, timeout=HANGS, check=False).stdout


def test_status_counts_a_message_in_one_direction(world):
    london, paris = world.pair()
    london.send(ANN, [BOB], 'Lunch', 'x')
    wait_for(lambda: london.ctl('status')['sent'] and paris.ctl('status')['delivered'], 'the delivery')
    assert '0 inbound, 1 outbound' in london.run('--brief', 'status')[1]
    assert '1 inbound, 0 outbound' in paris.run('--brief', 'status')[1]


def test_the_way_of_a_message_and_of_its_report(world):
    london, paris = world.pair()
    good = london.send(ANN, [BOB], 'Grüße', 'x', '--report', 'delivery')
    london.wait_reports('ann', 1)
    london.wait_idle()
    told = on_terminal(london, 100, 'track', good)
    assert told[:4] == ['Delivered to bob', '', f'  From        {ANN}', f'  To          {BOB}']
    steps = [line[14:] for line in told[5:]]
    assert re.fullmatch(r'Submitted by [^,]+, \d+ B, delivery report requested', steps[0])
    assert {'Report: delivered to bob', 'Report delivered to mailbox “ann”'} < set(steps)

    _, listing, verdict = london.run('track', good)
    assert listing.startswith('TIME ') and 'report-requests=all' in listing
    assert verdict == 'Delivered to bob\n'
    assert len(listing.splitlines()) == 1 + len(london.ctl('track', good))
    assert 'ACTION' in london.run('--brief', 'track', good, '--all')[1]

    report = paris.ctl('track', good)[-1]['detail']['report']
    assert report == london.reports('ann')[0]['mts-id']
    wait_for(lambda: brief(paris, 'track', good)[-1].endswith('Report sent via “to london”'), 'its record')
    for mta, outcome in ((paris, 'sent'), (london, 'delivered')):
        [row] = mta.ctl('track', '--filter', 'kind:report to:ann')['messages']
        assert (row['mts-id'], row['subject-mts-id']) == (report, good)
        assert [(r['address'], r['outcome']) for r in row['recipients']] == \
            [(london.place.user('ann'), outcome)]
        assert [m['mts-id'] for m in mta.ctl('track', '--filter', 'to:ann,bob')['messages']] == [good]

    [entry] = brief(paris, 'mailbox', 'list', 'bob')[1:]
    number = entry.split()[0]
    assert re.fullmatch(r'\d{6} new \S+ ann Grüße', entry)
    assert str(paris.ctl('mailbox', 'read', 'bob', number)['entry']).endswith(number)
    assert paris.run('mailbox', 'delete', 'bob', f'{(int(number) + 1) % 10 ** 6:06}')[0] == 1
    assert paris.run('mailbox', 'list', 'bob')[1].split()[:3] == ['ENTRY', 'KIND', 'READ']


def test_a_failure_says_why_and_what_to_do(world):
    mta = world.single()
    bad = mta.send(ANN, [mta.place.user("o'neil")])
    both = mta.send(ANN, [mta.place.user('bob'), 'DDA:RFC-822=carol@example.org; O=y; A= ; C=DE'])
    mta.wait_reports('ann', 2)
    told = brief(mta, 'track', bad)
    assert told[0] == "Not delivered to o'neil. The address is unknown"
    assert 'goes to      nowhere' in paste(mta, told)
    assert brief(mta, 'track', both)[0] == '2 recipients: 1 not delivered, 1 delivered'
    assert brief(mta, 'track')[0] == '2 messages: 1 not delivered, 1 member failed'
    for search in (['--to', 'carol@example.org'], ['--filter', 'to:carol@example.org']):
        assert [m['mts-id'] for m in mta.ctl('track', *search)['messages']] == [both]
    assert brief(mta, 'mailbox', 'list', 'ann')[1].endswith(f'(report) {told[0]}')
    assert 'Reason: The address is unknown' in brief(mta, 'mailbox', 'read', 'ann', 'first')
    logged = bad.split(';')[1][:-1] + ": no route to o'neil"
    wait_for(lambda: any(logged in line for line in brief(mta, 'events')), 'the event is stored')
    probe = mta.ctl('probe', '--from', ANN, '--to', mta.place.user('bob'))['mts-id']
    mta.wait_reports('ann', 3)
    assert brief(mta, 'track', probe)[0] == 'A message could be delivered to bob'
    assert brief(mta, 'track', 'nothing')[0] == 'No tracking records found for this message'
    assert brief(mta, 'track', '--from', 'nobody')[0] == 'No matching messages found'
    assert mta.run('track', 'nothing')[:2] == (1, 'nothing is known about this message\n')


def test_a_peer_that_is_down(world):
    london, paris = world.pair()
    london.ctl('set', london.place.server, 'alert-grace=0')
    assert brief(london, 'status')[0] == 'paris has never connected'
    assert brief(london, 'ping', 'paris')[0] == 'The test passed: paris accepted the connection'
    assert brief(london, 'status')[0] == 'Mail is flowing'
    assert 'testing the connector “to paris”' in london.run('ping', 'PARIS')[2]

    with subprocess.Popen([X400CTL, '--socket', paris.socket, 'events', '--follow', '--limit', '1'],
                          stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as follower:
        follower.stdout.readline()
        paris.ctl('connector', 'pause', 'to-london')
        assert any('paused' in line for line in follower.stdout)  # so it follows by now
        paris.stop()
        waiting = london.send(ANN, [BOB])
        wait_for(lambda: brief(london, 'status')[0] == 'Mail to paris is stopped', 'the verdict')
        assert re.search('x400d has stopped|MTA is stopping', follower.communicate(timeout=HANGS)[1])

    assert paste(london, brief(london, 'status')).startswith('verdict        paris cannot be reached\n')
    told = brief(london, 'connector', 'show', 'to-paris')
    assert told[0] == '“to paris” is stopped: paris cannot be reached'
    assert 'Check here remote-hosts, remote-port, local-address' in told
    assert brief(london, 'track', waiting)[0] == 'Delivery is pending for bob'
    assert waiting in paste(london, brief(london, 'track', waiting))

    item = london.queue()[0]['item']
    for command in (['status'], ['connector', 'show', 'to-paris'], ['queue', 'show', item]):
        verdict, *listing = london.run(*command)[1].splitlines()
        names = {line.split()[0].rstrip(':') for line in listing if not line.startswith(' ')}
        known = {name.removesuffix('-ms') for name in london.ctl(*command)}
        assert verdict.split()[0] == 'verdict' and 'paris' in verdict
        assert names <= known - {'verdict', 'condition'}

    london.ctl('queue', 'hold', item)
    told = brief(london, 'queue', 'show', item)
    assert told[0] == 'The message is held until it is released' and f'To {BOB}' in told
    assert paste(london, told) == f'{item} released\n'

    paris.start()
    london.ctl('ping', 'to-paris')
    london.wait_idle()
    told = brief(london, 'status')
    assert re.search(r'resolved: cannot connect to .*: .*at [-\d :]+\)', ' '.join(told))
    assert not london.events(1294) and 'events ack' in ' '.join(told) and '/cn=' not in ' '.join(told)
    paste(london, [line for line in told if 'events --filter' not in line])
    wait_for(lambda: 'resolved:' not in ' '.join(brief(london, 'status')), 'it is acknowledged')


@pytest.mark.parametrize('typed, hint', [('stauts', 'did you mean status?'), ('hold', 'mean queue hold?'),
                                         ('queue hodl', 'mean queue hold?'), ('help trak', 'mean track?'),
                                         ('queue hodl --all', 'mean queue hold?'),
                                         ('queue --all hold', 'options must come after the command'),
                                         ('mailbox delete ann 1 --al', 'unknown option --al'),
                                         ('delete ann bob', 'usage: x400ctl delete NAME'),
                                         ('queue flush', 'x400ctl connector open CONNECTOR'),
                                         ('test', 'x400ctl ping CONNECTOR'), ('stop', 'systemctl'),
                                         ('undo', 'x400ctl revision revert'), ('create', 'help add'),
                                         ('logs -f', 'x400ctl events --follow'),
                                         ('passwd ann', 'use: x400ctl user password ann\n'),
                                         ('remove member sales ann', 'x400ctl member remove sales ann\n'),
                                         ('probe --from S=a;C=GB', 'at least one --to is required')])
def test_a_mistake_gets_a_hint(typed, hint):
    done = subprocess.run([X400CTL, *typed.split()], capture_output=True, text=True, timeout=HANGS,
                          env={**os.environ, 'X400_SOCKET': os.devnull}, check=False)
    assert done.returncode == 2 and hint in done.stderr


def test_a_guessed_command_leads_to_a_line_that_works(world):
    london, _ = world.pair()
    london.ctl('add', 'rule', 'to paris', 'from:bob', '--hold')  # has the same name as the connector
    london.send(london.place.user('ann'), [london.place.user('nobody')])
    london.wait_idle()
    for typed, correct in (
            ('rule list', 'rules'), ('get', 'show'), ('get --class rule', 'show --class rule'),
            ('get ann', 'show ann'), ('contact list', 'show --class contact'), ('mailq', 'queue list'),
            ('search --to nobody', 'track --to nobody'), ('bounces', 'track --filter outcome:bounced'),
            ('search nobody', 'track --filter nobody'),
            ('find ann --since -1h --all nobody', "track --since -1h --all --filter 'ann nobody'"),
            ('remove ann --dry-run', 'delete ann --dry-run'),
            ('get connectors', 'connector list'), ('create mailbox cy', 'add mailbox cy'),
            ('mailbox rename cy di', 'rename --class mailbox cy di'),
            ('show rule to-paris', 'show --class rule to-paris'),
            ('rule disable to-paris', 'set --class rule to-paris enabled=false'),
            ("connector delete 'to paris' --dry-run", "delete --class connector 'to paris' --dry-run"),
            ("delete rule 'to paris'", "delete --class rule 'to paris'")):
        status, _, error = london.run(*shlex.split(typed))
        assert status == 2
        assert error.endswith(f': no such command; use: x400ctl --socket {london.socket} {correct}\n')
        assert london.run(*shlex.split(correct))[0] == 0, correct
    assert 'to paris' in london.run('connector', 'list')[1] and 'to paris' not in london.run('rules')[1]
    assert 'nobody' in london.run('track', '--filter', 'ann nobody')[1]


def test_without_a_command_the_everyday_commands_are_shown():
    done = subprocess.run([X400CTL], capture_output=True, text=True, timeout=HANGS, check=False)
    assert (done.returncode, done.stdout) == (2, '')
    lines = done.stderr.splitlines()
    assert len(lines) < 20 and max(map(len, lines)) <= 80 and 'x400ctl help lists all' in lines[-1]
    commands = re.findall(r'(?m)^  ([a-z]+(?: [a-z]+)?) ', done.stderr)
    assert len(commands) == 10
    for command in commands:
        usage = subprocess.check_output([X400CTL, 'help', *command.split()], text=True, timeout=HANGS)
        assert usage.startswith(f'usage: x400ctl {command} ')


def test_descriptions_below_one_heading_begin_in_one_column():
    for subject, least in ('all', 100), ('add', 6), ('aftn', 15), ('send', 30):
        text = subprocess.check_output([X400CTL, 'help', subject], text=True, timeout=HANGS)
        usage = r'(?m)^  (?:--\S+(?: [A-Z:]+)? +|(?!x400ctl)[a-z].*? (?=[A-Z] ?[a-z]))'
        widths = [[len(left) for left in re.findall(usage, part)] for part in text.split('\n\n')]
        assert sum(map(len, widths)) > least and all(len(set(each)) <= 1 for each in widths), text


def test_the_short_help_names_every_command():
    whole, short = (subprocess.check_output([X400CTL, *options], text=True, timeout=HANGS)
                    for options in (['--help'], ['--brief', '--help']))
    commands = re.findall(r'(?m)^  ([a-z][a-z-]*)(?: ([a-z]+))?', whole)
    assert len(commands) > 50 and short.splitlines()[3].split()[0] == 'status'
    for first, second in commands:
        assert re.search(rf'(?m)^  {first} .*\b{second}\b', short), (first, second)
