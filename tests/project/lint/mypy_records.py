"""A mypy plugin that gives messages and events their constructors. Debian 12's mypy 1.0 ignores `dataclass_transform`."""

from mypy.plugin import Plugin
from mypy.plugins.dataclasses import dataclass_class_maker_callback, dataclass_tag_callback

DECORATORS = ("conclave._declarations._records.message", "conclave._declarations._records.event")


class Records(Plugin):
    def get_class_decorator_hook(self, fullname):
        return dataclass_tag_callback if fullname in DECORATORS else None

    def get_class_decorator_hook_2(self, fullname):
        return dataclass_class_maker_callback if fullname in DECORATORS else None


def plugin(version):
    return Records
