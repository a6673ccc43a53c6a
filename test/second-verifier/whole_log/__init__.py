"""The rules of whole-log.md, which ../verify_archive.py applies. log.py hands each record to the others."""
