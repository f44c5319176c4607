# For test_drop_crash.py.
shared_module('faulty-steps', 'harness/faulty_steps.c', name_prefix: '',
  override_options: ['b_sanitize=none'])
