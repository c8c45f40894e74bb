# `make package`: the Debian packages `conclave`, with the program, and `conclave-dev`, with what components of one's own
# need.
set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME conclave)
set(CPACK_PACKAGE_CONTACT "The Conclave authors")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "deterministic simulator of distributed protocols")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_COMPONENTS_ALL conclave conclave-dev)
set(CPACK_COMPONENTS_GROUPING IGNORE)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)

set(CPACK_COMPONENT_CONCLAVE_DESCRIPTION
    "Runs thousands of agents, some of them Byzantine, through consensus, auctions, hierarchies and delivery: from YAML scenarios
to traces, metrics, verdicts and a fingerprint.")
set(CPACK_DEBIAN_CONCLAVE_PACKAGE_NAME conclave)
set(CPACK_DEBIAN_CONCLAVE_PACKAGE_SECTION science)
set(CPACK_DEBIAN_CONCLAVE_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_CONCLAVE_PACKAGE_RECOMMENDS "python3, libpython3.14 | libpython3.13 | libpython3.12 | libpython3.11 | libpython3.10, python3-greenlet, zstd")
set(CPACK_DEBIAN_CONCLAVE_PACKAGE_SUGGESTS "python3-pandas, python3-matplotlib")

set(CPACK_COMPONENT_CONCLAVE-DEV_DESCRIPTION
    "Headers, library and CMake package, for programs that are Conclave with protocols, behaviours and checkers of their own.")
set(CPACK_DEBIAN_CONCLAVE-DEV_PACKAGE_NAME conclave-dev)
set(CPACK_DEBIAN_CONCLAVE-DEV_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_CONCLAVE-DEV_PACKAGE_DEPENDS
    "conclave (= ${PROJECT_VERSION}), cmake, pkg-config, libsimgrid-dev, libfmt-dev, libyaml-cpp-dev, libsqlitecpp-dev, \
libsodium-dev, libxxhash-dev, libzstd-dev, zlib1g-dev, duktape-dev, libutf8proc-dev, libpugixml-dev, libseccomp-dev, \
nlohmann-json3-dev, libeigen3-dev")
set(CPACK_DEBIAN_CONCLAVE-DEV_PACKAGE_RECOMMENDS "g++, python3")
include(CPack)
