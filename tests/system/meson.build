# For test_drop_crash.py.
shared_module('faulty-steps', 'faulty_steps.c', name_prefix: '', override_options: ['b_sanitize=none'])
