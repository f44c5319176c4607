# Captures of real systems: ISODE (isode_n_* normal mode, isode_o_* X.410 mode) and PP 6.0 (others).
# Each row: capture, exit status of x400dump, numbers of PDUs (those of the session as tshark counts
# them), texts that must be there. "!!" records tell of what is wrong in the capture itself.
check_capture = find_program('check-capture')
recorded = [
  ['84-badpassword', 0,
   'CC=1 CN=1 CR=1 DR=1 MTABindArgument=1 RF=1',
   ''],
  ['84-dr-confirmed', 0,
   'AC=2 AE=2 AEA=2 AS=2 CC=2 CN=2 CR=2 DN=2 DR=2 DT=2 FN=2 '
   + 'MTABindArgument=2 MTABindResult=2 message=1 report=1',
   ''],
  ['84-msg-2rcpt', 0,
   'AC=1 AE=1 AEA=1 AS=1 CC=1 CN=1 CR=1 DN=1 DR=1 DT=1 FN=1 '
   + 'MTABindArgument=1 MTABindResult=1 message=1',
   'recipients: 2'],
  ['88-badpassword', 0,
   'CC=1 CN=1 CR=1 DR=1 MTABindArgument=1 MTABindError=1 RF=1',
   ''],
  ['88-dr-confirmed', 0,
   'AC=2 AE=2 AEA=2 AS=2 CC=2 CN=2 CR=2 DN=2 DR=2 DT=2 FN=2 '
   + 'MTABindArgument=2 MTABindResult=2 message=1 report=1',
   'actual-recipient-name'],
  ['88-fwd-ipm', 0,
   'AC=1 AE=1 AEA=1 AS=1 CC=1 CN=1 CR=1 DN=1 DR=1 DT=1 FN=1 '
   + 'MTABindArgument=1 MTABindResult=1 message=1',
   'subject: "inner message"|data: "inner text|BodyPart 2|importance: high (2)|[2] message'],
  ['88-msg-2rcpt', 0,
   'AC=1 AE=1 AEA=1 AS=1 CC=1 CN=1 CR=1 DN=1 DR=1 DT=1 FN=1 '
   + 'MTABindArgument=1 MTABindResult=1 message=1',
   ''],
  ['88-probe', 0,
   'AC=2 AE=2 AEA=2 AS=2 CC=2 CN=2 CR=2 DN=2 DR=2 DT=2 FN=2 '
   + 'MTABindArgument=2 MTABindResult=2 probe=1 report=1',
   'content-type: P22'],
  ['isode_n_accept', 0,
   'AC=1 AE=1 AEA=1 AS=1 CC=1 CN=1 CR=1 DN=1 DR=1 DT=1 FN=1 '
   + 'MTABindArgument=1 MTABindResult=1 message=1',
   'content-type: P22|MTS-identifier: [/PRMD=TESTPRMD/ADMD=TESTADMD/C=GB/;msg-0001]'
   + '|password: (hidden)'],
  ['isode_n_big', 0,
   'AC=1 AE=3 AEA=3 AS=3 CC=1 CN=1 CR=1 DN=1 DR=1 DT=185 FN=1 MIA=182 '
   + 'MIP=182 MTABindArgument=1 MTABindResult=1 message=2 probe=1',
   ''],
  ['isode_n_cabort', 0,
   'AB=1 AC=1 AE=1 AEA=1 AS=1 CC=1 CN=1 CR=1 DR=1 DT=1 MTABindArgument=1 '
   + 'MTABindResult=1 message=1',
   ''],
  ['isode_n_discard', 0,
   'AC=1 AD=1 ADA=1 AS=1 CC=1 CN=1 CR=1 DN=1 DR=1 DT=1 FN=1 '
   + 'MTABindArgument=1 MTABindResult=1',
   ''],
  ['isode_n_exc', 0,
   'AB=1 AC=1 AE=1 AEA=1 AS=2 CC=1 CN=1 CR=1 DR=1 DT=6 ED=1 MIA=1 MIP=5 '
   + 'MTABindArgument=1 MTABindResult=1 message=1',
   ''],
  ['isode_n_please', 0,
   'AC=1 AE=2 AEA=2 AS=2 CC=1 CN=1 CR=1 DN=1 DR=1 DT=2 FN=1 GTA=2 GTC=2 '
   + 'MTABindArgument=1 MTABindResult=1 PT=1 message=1 report=1',
   'priority:'],
  ['isode_n_refuse', 0,
   'CC=1 CN=1 CR=1 DR=1 MTABindArgument=1 MTABindError=1 RF=1',
   ''],
  ['isode_n_sabort', 0,
   'AB=1 AC=1 AE=1 AEA=1 AS=1 CC=1 CN=1 CR=1 DR=1 DT=1 MTABindArgument=1 '
   + 'MTABindError=1 MTABindResult=1 message=1',
   ''],
  ['isode_o_accept', 0,
   'AC=1 AE=1 AEA=1 AS=1 CC=1 CN=1 CR=1 DN=1 DR=1 DT=1 FN=1 '
   + 'MTABindArgument=1 MTABindResult=1 message=1',
   ''],
  ['isode_o_accept1', 0,
   'AC=1 AE=1 AEA=1 AS=1 CC=1 CN=1 CR=1 DN=1 DR=1 DT=1 FN=1 '
   + 'MTABindArgument=1 MTABindResult=1 message=1',
   ''],
  ['isode_o_badspdu', 1,
   '!!=1 AB=1 AC=1 CC=1 CN=1 CR=1 MTABindArgument=1 MTABindResult=1 SPDU=1',
   ''],
  ['isode_o_badstate', 1,
   '!!=1 AC=1 AE=1 APDU=1 CC=1 CN=1 CR=1 MTABindArgument=1 MTABindResult=1',
   ''],
  ['isode_o_badversion', 0,
   'CC=1 CN=1 CR=1 MTABindArgument=1 RF=1',
   ''],
  ['isode_o_discard', 0,
   'AC=1 AD=1 ADA=1 AS=1 CC=1 CN=1 CR=1 DN=1 DR=1 DT=1 FN=1 '
   + 'MTABindArgument=1 MTABindResult=1',
   ''],
  ['isode_o_nofunits', 0,
   'CC=1 CN=1 CR=1 MTABindArgument=1 RF=1',
   ''],
  ['isode_o_please', 0,
   'AC=1 AE=2 AEA=2 AS=2 CC=1 CN=1 CR=1 DN=1 DR=1 DT=2 FN=1 GTA=2 GTC=2 '
   + 'MTABindArgument=1 MTABindResult=1 PT=1 message=1 report=1',
   ''],
  ['isode_o_refuse', 0,
   'CC=1 CN=1 CR=1 DR=1 MTABindArgument=1 RF=1',
   ''],
  ['isode_o_resume', 0,
   'AB=1 AC=1 AI=1 AIA=1 AR=1 AS=1 CC=1 CN=1 CR=1 DR=1 DT=1 MIA=1 MIP=1 '
   + 'MTABindArgument=1 MTABindResult=1',
   ''],
  ['isode_o_resume2', 0,
   'AB=1 AC=1 AR=1 CC=1 CN=1 CR=1 DR=1 MTABindArgument=1 MTABindResult=1',
   ''],
  ['x410-badpassword', 0,
   'CC=1 CN=1 CR=1 DR=1 MTABindArgument=1 RF=1',
   ''],
  ['x410-dr-confirmed', 0,
   'AC=2 AE=2 AEA=2 AS=2 CC=2 CN=2 CR=2 DN=2 DR=2 DT=2 FN=2 '
   + 'MTABindArgument=2 MTABindResult=2 message=1 report=1',
   'applicationProtocol: 3072 (so PP writes 12)'
   + '|type: standard-extension: internal-trace-information (38)'],
  ['x410-msg-2rcpt', 0,
   'AC=1 AE=1 AEA=1 AS=1 CC=1 CN=1 CR=1 DN=1 DR=1 DT=1 FN=1 '
   + 'MTABindArgument=1 MTABindResult=1 message=1',
   ''],
]
# Public samples of the Wireshark project; not kept here, their tests are skipped where they are
# missing.
public = [
  ['x400-ping-success', 0,
   'AC=1 CC=1 CN=1 CR=1 DN=1 FN=1 MTABindArgument=1 MTABindResult=1',
   'MTA-name: "guinevere.smhs.co.uk"'],
  ['x400-ping-refuse', 0,
   'CC=1 CN=1 CR=1 MTABindArgument=1 MTABindError=1 RF=1',
   ''],
  ['p772-transfer-success', 0,
   'AC=1 AE=1 AEA=1 AS=1 CC=2 CN=2 CR=2 DN=1 DT=1 FN=1 MTABindArgument=1 '
   + 'MTABindError=1 MTABindResult=1 RF=1 message=1',
   'content-type: 1.3.26.0.4406.0.4.1|connectionData: recover|MTA-name: "percival.smhs.co.uk"'],
]
public_folder = meson.project_source_root() / '..' / 'shared' / 'spec' / 'captures'

foreach row : recorded + public
  folder = row in public ? public_folder : meson.current_source_dir() / 'captures'
  golden = meson.current_source_dir() / 'golden' / row[0] + '.txt'
  test('capture-' + row[0], check_capture,
    args: [exe_x400dump, folder / row[0] + '.pcap', row[1].to_string(),
           row[0] == 'isode_n_big' ? '-' : golden, row[2], row[3]],
    suite: 'interop')
endforeach

foreach row : [['84-msg-2rcpt', 'X.410-1984'], ['x410-msg-2rcpt', 'X.410-1984'],
               ['88-msg-2rcpt', 'normal'], ['isode_n_big', 'normal']]
  test('late-start-' + row[0], find_program('check-late-start'),
    args: [exe_x400dump, row[1], meson.current_source_dir() / 'captures' / row[0] + '.pcap'],
    suite: 'interop')
endforeach

test('dump-capture', executable('test_capture', 'test_capture.c',
    dependencies: [dep_lib_x400dump, dep_cmocka]),
  suite: 'interop')

test('dump-rttr', executable('test_rttr', 'test_rttr.c',
    dependencies: [dep_lib_x400dump, dep_cmocka]),
  args: files('files/p1_message_external.ber'), suite: 'interop')

# Files that are no captures: APDUs whole, in EXTERNAL and as the queue keeps them, and binds.
files = [
  ['p1_message.ber', 'message=1', 'content-type: P22|ia5-text'],
  ['p1_message_external.ber', 'message=1', 'content-type: P22'],
  ['p1_message_stored.ber', 'message=1', 'msg-0001'],
  ['p1_report.ber', 'report=1', 'actual-recipient-name'],
  ['p1_probe.ber', 'probe=1', 'prb-0001'],
  ['bind84.arg', 'MTABind=1', 'MTA-name: "mta-a.example"'],
  ['bind88.arg', 'MTABind=1', 'password: (hidden)'],
  ['bind88.res', 'MTABind=1', 'MTA-name: "mta-b.example"'],
  ['bind88.err', 'MTABindError=1', 'authentication-error (2)'],
]
foreach row : files
  test('file-' + row[0], check_capture,
    args: [exe_x400dump, meson.current_source_dir() / 'files' / row[0], '0', '-', row[1], row[2]],
    suite: 'interop')
endforeach

test('capture-access', find_program('check-access'),
  args: [exe_x400dump, meson.current_source_dir() / 'access', files('golden/access.txt')],
  suite: 'interop')
