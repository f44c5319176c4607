# SPDX-License-Identifier: Apache-2.0
"""Replaces the site's certificates, as an ACME client would. They are dated by the site's clock."""
from harness.pki import AUTHORITY, Certificate

from .services import PUBLIC_NAME
from .time_lapse import DAY


def in_use(site, is_of_console):
    """The certificate of the console, or that of the users' port."""
    return next(file for file in site.service_host().get('/v1/certificates')
                if file['attribute'] == 'certificate' and bool(file['used-by']) != is_of_console)


def issue(site, days):
    """The issuer is the guide's CA, which the branch trusts. days is the validity, counted from now."""
    ca = Certificate(site.directory, 'replaced below', AUTHORITY)
    ca.path.write_text(site.branch.shell('cat /etc/ssl/site-ca.pem'))
    ca.key.write_text(site.main_host.shell('cat ca.key'))
    new = ca.issue(PUBLIC_NAME, f'subjectAltName=DNS:{PUBLIC_NAME},IP:{site.service_address}',
                   days=[day + site.clock.shift / DAY for day in days])
    return new.path.read_text(), new.key.read_text()


def install(site, file, certificate, key):
    is_of_console = not file['used-by']
    for host in [site.service_host()] if is_of_console else site.nodes:
        host.write(file['key'], key)
        host.write(file['file'], certificate)
    if is_of_console:
        site.traffic['console'].certificate = None  # The browser accepts the new one.
