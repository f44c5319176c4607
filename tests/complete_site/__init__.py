# SPDX-License-Identifier: Apache-2.0
"""The complete test site, and the tests that run on it. README.md describes the modules."""
