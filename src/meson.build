# One static library per layer; a layer's link dependencies repeat src/LAYERS.
subdir('base')
subdir('os/clock')
subdir('os/net')
subdir('os/path_watch')
subdir('os/password')
subdir('api/spec')
subdir('api/client')
subdir('text')
subdir('aviation/aftn')
subdir('os/terminal')
subdir('log')
subdir('ber')
subdir('osi/transport')
subdir('osi/session')
subdir('osi/presentation')
subdir('osi/acse')
subdir('osi/carrier')
subdir('osi/rtse')
subdir('osi/stack')
subdir('osi/rose')
subdir('oraddr')
subdir('filter')
subdir('route')
subdir('aviation/amhs/address')
subdir('mts')
subdir('aviation/amhs/refusal')
subdir('tls')
subdir('p1')
subdir('ipm')
subdir('p3')
subdir('ms')
subdir('os/file')
subdir('ua')
subdir('internet/mixer/address')
subdir('internet/smtp')
subdir('internet/mime')
subdir('internet/mixer')
subdir('store')
subdir('store/postgresql')
subdir('conf')
subdir('ldap')
subdir('internet/mixer/configured')
subdir('cli')
subdir('confine')
subdir('io')
subdir('daemon')
subdir('link')
subdir('trace')
subdir('agent')
subdir('mta')
subdir('connector')
subdir('api/server')
subdir('management')
subdir('api/forwarding')

if with_mail_gateway or with_aftn_gateway or with_swim_gateway
  subdir('gateway')
endif
if with_mail_gateway
  subdir('internet/mime/read')
endif
if with_swim_gateway
  subdir('aviation/swim')
endif
if with_aftn_gateway or with_swim_gateway
  subdir('aviation/mtcu')
endif
if with_swim_gateway
  subdir('aviation/mtcu/swim')
endif

# Every folder of prog is a program. A new one is found by meson setup --reconfigure.
is_wanted = {'prog/x400gw': with_mail_gateway, 'prog/x400aftn': with_aftn_gateway,
  'prog/x400swim': with_swim_gateway}
foreach program : run_command('sh', '-c', 'cd "$0" && dirname prog/*/meson.build',
    meson.current_source_dir(), check: true).stdout().split()
  if is_wanted.get(program, true)
    subdir(program)
  endif
endforeach
