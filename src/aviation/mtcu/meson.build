lib_mtcu = static_library('mtcu',
  ['aftn_answers.c', 'amhs_answers.c', 'checks.c', 'conversion.c', 'loop_guard.c', 'notice.c',
   'report.c', 'subject.c', 'submit.c', 'to_aftn.c', 'to_amhs.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_aftn, dep_lib_amhs_address, dep_lib_amhs_refusal, dep_lib_ipm])
dep_lib_mtcu = declare_dependency(link_with: lib_mtcu, include_directories: src_inc,
  dependencies: [dep_lib_aftn, dep_lib_amhs_address, dep_lib_amhs_refusal, dep_lib_ipm])
