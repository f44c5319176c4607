lib_mts = static_library('mts',
  ['amend.c', 'codes.c', 'common.c', 'content_type.c', 'credentials.c',
   'envelope.c', 'expiry.c', 'extension.c', 'extension_info.c',
   'identifier.c', 'label.c', 'loop.c', 'message_summary.c', 'report.c', 'report_build.c', 'salvage.c', 'submit.c',
   'recipient_outcome.c', 'report_match.c', 'signature.c', 'time.c', 'trace.c'],
  include_directories: src_inc,
  implicit_include_directories: false, # Our time.h would hide the C library's.
  dependencies: [dep_lib_oraddr])
dep_lib_mts = declare_dependency(link_with: lib_mts, include_directories: src_inc,
  dependencies: [dep_lib_oraddr])
