# SPDX-License-Identifier: Apache-2.0
"""Fixtures that build the complete site."""
import os

import pytest

from .forms import FORMS

NEEDS = 'systemd', 'namespaces', 'postfix', 'rabbitmq', 'slapd', 'generator'
NEEDS_OF_FORM = {'single-host': (), 'pacemaker': ('pacemaker',),
                 'active-active': ('postgresql', 'keepalived')}
collect_ignore = [] if 'X400D_PACKAGES' in os.environ else ['test_upgrade.py']


def needs_site(kind='single-host'):
    return pytest.mark.needs(*NEEDS, *NEEDS_OF_FORM[kind])


EACH_FORM = [pytest.param(kind, marks=needs_site(kind)) for kind in FORMS]


@pytest.fixture(params=EACH_FORM)
def site_class(request):
    return FORMS[request.param]


@pytest.fixture
def packages():
    """The directory with our Debian packages, in whose subdirectory "old" are those of the last release."""
    return os.environ['X400D_PACKAGES']
