"""The rules of whole-log.md, which ../verify_archive.py applies. Each module names its section."""
