lib_ua = static_library('ua',
  ['ats.c', 'ber_tree.c', 'envelope_json.c', 'envelope_reader.c', 'failure_cause.c',
   'encoding_check.c', 'file_part.c', 'form_submission.c',
   'form.c', 'inbox.c', 'inherited_label.c', 'json_text.c', 'reading.c', 'reply_check.c', 'submission.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_amhs_refusal, dep_lib_ipm, dep_jansson])
dep_lib_ua = declare_dependency(link_with: lib_ua, include_directories: src_inc,
  dependencies: [dep_lib_amhs_refusal, dep_lib_ipm, dep_jansson])
