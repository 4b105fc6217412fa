# shellcheck shell=bash
# Kafka's clients for Python, to be sourced.

# install_python_clients FOLDER: installs Python with aiokafka and kafka-python from conda-forge, unless the folder has them.
install_python_clients() {
  [[ -x $1/bin/python ]] ||
    micromamba create --yes --quiet --prefix "$1" --override-channels --channel conda-forge aiokafka=0.10.0 kafka-python=2.3.0
}
