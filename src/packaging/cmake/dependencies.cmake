# Finds what the build needs, and names everything that is missing or too old in one message.
set(CONCLAVE_UNMET "")

# Records a dependency unless the variable `found` is true and `version` is at least `minimum`. Both versions can be empty.
function(conclave_require name debian_package found version minimum)
  if(NOT ${found})
    set(problem "not found")
  elseif(version AND minimum AND version VERSION_LESS minimum)
    set(problem "found version ${version}, expected ${minimum} or later")
  else()
    return()
  endif()
  set(CONCLAVE_UNMET "${CONCLAVE_UNMET}  ${name}: ${problem} (on Debian: ${debian_package})\n" PARENT_SCOPE)
endfunction()

# The last, optional argument of these two is the lowest version.
macro(conclave_find_module prefix module debian_package)
  if(PKG_CONFIG_FOUND)
    unset(${prefix}_FOUND CACHE)  # the user may have installed a newer version since the last attempt
    pkg_check_modules(${prefix} QUIET IMPORTED_TARGET ${module})
    conclave_require(${module} ${debian_package} ${prefix}_FOUND "${${prefix}_VERSION}" "${ARGN}")
  endif()
endmacro()

macro(conclave_find_package package debian_package)
  find_package(${package} QUIET CONFIG)
  conclave_require(${package} ${debian_package} ${package}_FOUND "${${package}_VERSION}" "${ARGN}")
  if(${package}_VERSION VERSION_LESS "${ARGN}")
    unset(${package}_DIR CACHE)  # the next attempt searches again
  endif()
endmacro()

if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  conclave_require(GCC g++ CMAKE_CXX_COMPILER ${CMAKE_CXX_COMPILER_VERSION} 11)
elseif(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
  conclave_require(Clang clang CMAKE_CXX_COMPILER ${CMAKE_CXX_COMPILER_VERSION} 14)
endif()

find_package(Threads REQUIRED)
find_package(PkgConfig QUIET)
conclave_require(pkg-config pkg-config PKG_CONFIG_FOUND "" "")
conclave_find_module(SIMGRID simgrid libsimgrid-dev 3.32)
conclave_find_module(SODIUM libsodium libsodium-dev)
conclave_find_module(XXHASH libxxhash libxxhash-dev 0.8)
conclave_find_module(ZSTD libzstd libzstd-dev 1.4)
conclave_find_module(ZLIB zlib zlib1g-dev)
conclave_find_module(UTF8PROC libutf8proc libutf8proc-dev)
conclave_find_module(PUGIXML pugixml libpugixml-dev)
conclave_find_module(DUKTAPE duktape duktape-dev 2)
conclave_find_module(SECCOMP libseccomp libseccomp-dev 2.5)
conclave_find_module(LEMON lemon liblemon-dev)
conclave_find_package(Eigen3 libeigen3-dev 3.3)
conclave_find_package(fmt libfmt-dev 8)
conclave_find_package(yaml-cpp libyaml-cpp-dev 0.7)
conclave_find_package(nlohmann_json nlohmann-json3-dev 3.9)
conclave_find_package(CLI11 libcli11-dev 2)
conclave_find_package(SQLiteCpp libsqlitecpp-dev)
conclave_find_package(Boost libboost-dev)
find_path(PROTOZERO_INCLUDE protozero/pbf_writer.hpp)
conclave_require(protozero libprotozero-dev PROTOZERO_INCLUDE "" "")
if(PROJECT_IS_TOP_LEVEL AND (BUILD_TESTING OR NOT DEFINED BUILD_TESTING))
  conclave_find_package(doctest doctest-dev)
endif()

if(CONCLAVE_UNMET)
  message(FATAL_ERROR "Conclave cannot be built without these dependencies:\n${CONCLAVE_UNMET}"
                      "If one is installed under another prefix, add that prefix to CMAKE_PREFIX_PATH.")
endif()

# utf8proc's pkg-config file passes on a definition that is meant for building the library itself.
set_property(TARGET PkgConfig::UTF8PROC PROPERTY INTERFACE_COMPILE_OPTIONS "")

# The target of yaml-cpp has a namespace since version 0.8.
set(CONCLAVE_YAML yaml-cpp)
if(TARGET yaml-cpp::yaml-cpp)
  set(CONCLAVE_YAML yaml-cpp::yaml-cpp)
endif()
