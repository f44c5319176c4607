# Each trace is a test. A layer's traces stand in its folder.
play_trace = executable('play_trace',
  ['layer_mta.c', 'layer_rose.c', 'layer_rtse.c', 'layer_session.c', 'layer_stack.c', 'layer_transport.c',
   'pdu_text.c', 'play.c', 'trace.c', 'wire.c', '../unit/osi/session_text.c', '../sim/chance.c'],
  link_args: '-Wl,--wrap=getrandom',
  include_directories: include_directories('../sim', '../unit/connector', '../unit/osi'),
  dependencies: [dep_lib_stack, dep_lib_x400dump, dep_pair])
traces = {
  'transport': ['open', 'size', 'segments', 'refuse', 'wrong', 'disconnect'],
  'session': ['open', 'refuse', 'transfer', 'turn', 'discard', 'exception', 'crossings', 'abort',
              'foreign'],
  'rtse': ['open_normal', 'open_x410', 'refuse', 'transfer_normal', 'transfer_x410', 'turn',
           'exception', 'discard', 'abort', 'late', 'contexts', 'below', 'recover', 'resume'],
  'stack': ['normal', 'x410_1988', 'x410_1984', 'turn', 'large', 'refused', 'trouble'],
  'rose': ['whole', 'refused', 'release', 'abort'],
  'mta': ['message', 'report', 'refused', 'broken'],
}
foreach layer, names : traces
  foreach name : names
    test('trace_' + layer + '_' + name, play_trace, args: files(layer / name + '.txt'),
      suite: 'scenario', workdir: meson.current_source_dir())
  endforeach
endforeach
test('trace_unlike', play_trace, args: files('unlike.txt'), suite: 'scenario', should_fail: true)
