#!/bin/sh
# Stands in for Python on the PATH of a script that replaces PYTHONPATH. It is copied under each of Python's names, and takes itself off the PATH.
bin=${0%/*} folder=${0%/bin/*}
PATH=$(printf %s ":$PATH" | sed "s|:$bin:|:|; s|^:||")
case ":$PYTHONPATH" in
*":$folder"*) ;;
:) PYTHONPATH=$folder/ ;;
*) PYTHONPATH=$folder:$PYTHONPATH ;;
esac
export PYTHONPATH
exec "${0##*/}" "$@"
