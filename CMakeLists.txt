cmake_minimum_required(VERSION 3.22)
project(conclave VERSION 0.1.0 LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
# GCC's -O3 costs a quarter more time to compile than -O2.
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -DNDEBUG")
if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "Debug, Release or RelWithDebInfo" FORCE)
endif()

option(CONCLAVE_SANITIZE "Build with the address and undefined-behaviour sanitizers" OFF)
option(CONCLAVE_FUZZ "Build the fuzzers, with the sanitizers; clang only" OFF)

find_package(PkgConfig REQUIRED)
pkg_check_modules(SIMGRID REQUIRED IMPORTED_TARGET simgrid)
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)
pkg_check_modules(XXHASH REQUIRED IMPORTED_TARGET libxxhash)
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
pkg_check_modules(LEMON REQUIRED IMPORTED_TARGET lemon)
find_package(Eigen3 REQUIRED)
find_package(fmt REQUIRED)
find_package(yaml-cpp REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(CLI11 REQUIRED)
find_package(SQLiteCpp REQUIRED)
find_package(Boost REQUIRED CONFIG)
find_package(Threads REQUIRED)
find_path(LEMON_INCLUDE lemon/network_simplex.h REQUIRED)  # templates only: nothing to link

add_library(conclave_options INTERFACE)
target_compile_options(conclave_options INTERFACE -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wno-sign-conversion
                                                  -Wno-missing-field-initializers -ffp-contract=off)
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  target_compile_options(conclave_options INTERFACE -Wno-restrict)  # false alarms on std::string in GCC 12 (PR 105651)
endif()
target_include_directories(conclave_options INTERFACE ${PROJECT_SOURCE_DIR}/src)
target_link_libraries(conclave_options INTERFACE fmt::fmt PkgConfig::SODIUM PkgConfig::XXHASH Threads::Threads)
if(CONCLAVE_FUZZ)
  set(CONCLAVE_SANITIZE ON)
  target_compile_options(conclave_options INTERFACE -fsanitize=fuzzer-no-link)
endif()
if(CONCLAVE_SANITIZE)
  target_compile_options(conclave_options INTERFACE -fsanitize=address,undefined -fno-sanitize-recover=all -fno-omit-frame-pointer)
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    target_compile_options(conclave_options INTERFACE -Wno-maybe-uninitialized)  # false alarms under sanitizers in GCC 12
  endif()
  target_link_options(conclave_options INTERFACE -fsanitize=address,undefined)
endif()

include(src/cmake/together.cmake)

# Object libraries: components register themselves, and an archive's linker would drop files that nobody calls.
file(GLOB CORE_SOURCES CONFIGURE_DEPENDS src/core/*.cpp)
add_library(conclave_core OBJECT ${CORE_SOURCES})
target_link_libraries(conclave_core PUBLIC conclave_options nlohmann_json::nlohmann_json)
conclave_compile_together(conclave_core)

# Components that know nothing of the contract of protocols are in a library of their own: a change there does not compile
# them again.
file(GLOB_RECURSE PLAIN_SOURCES CONFIGURE_DEPENDS src/words/*.cpp src/links/*.cpp src/checkers/*.cpp src/outcomes/*.cpp
     src/protocols/*/mechanisms/*.cpp src/protocols/*/scoring/*.cpp src/protocols/*/contexts/*.cpp src/protocols/*/workloads/*.cpp)
add_library(conclave_plain_components OBJECT ${PLAIN_SOURCES})
file(GLOB_RECURSE COMPONENT_SOURCES CONFIGURE_DEPENDS src/protocols/*.cpp src/behaviours/*.cpp src/programs/*.cpp)
list(REMOVE_ITEM COMPONENT_SOURCES ${PLAIN_SOURCES})
add_library(conclave_components OBJECT ${COMPONENT_SOURCES})
# A component is a small file under large headers: half the time of a whole build without the precompiled ones.
target_precompile_headers(conclave_plain_components PRIVATE <algorithm> <map> <set> <fmt/format.h> <nlohmann/json.hpp>
                                                     [["core/checker.hpp"]] [["core/component.hpp"]])
target_precompile_headers(conclave_components PRIVATE <algorithm> <map> <set> <fmt/core.h> [["core/behaviour.hpp"]])
foreach(target conclave_plain_components conclave_components)
  target_link_libraries(${target} PUBLIC conclave_options Eigen3::Eigen PkgConfig::LEMON nlohmann_json::nlohmann_json)
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    target_compile_options(${target} PRIVATE -Wno-array-bounds -Wno-stringop-overflow)  # GCC 12 forgets in a
  endif()  # precompiled header that std::string is a system's, and alarms falsely
  conclave_compile_together(${target})
endforeach()

file(GLOB SCENARIO_SOURCES CONFIGURE_DEPENDS src/scenario/*.cpp)
add_library(conclave_scenario OBJECT ${SCENARIO_SOURCES})
target_link_libraries(conclave_scenario PUBLIC conclave_options yaml-cpp Boost::headers nlohmann_json::nlohmann_json)
conclave_compile_together(conclave_scenario)

file(GLOB TRACE_SOURCES CONFIGURE_DEPENDS src/trace/*.cpp)
add_library(conclave_trace OBJECT ${TRACE_SOURCES})
target_link_libraries(conclave_trace PUBLIC conclave_options PkgConfig::ZSTD nlohmann_json::nlohmann_json)
conclave_compile_together(conclave_trace)

file(GLOB ENGINE_SOURCES CONFIGURE_DEPENDS src/engine/*.cpp)
add_library(conclave_engine OBJECT ${ENGINE_SOURCES})
target_link_libraries(conclave_engine PUBLIC conclave_options PkgConfig::SIMGRID)
target_precompile_headers(conclave_engine PRIVATE <simgrid/s4u.hpp>)
conclave_compile_together(conclave_engine)

file(GLOB SWEEP_SOURCES CONFIGURE_DEPENDS src/sweep/*.cpp)
add_library(conclave_sweep OBJECT ${SWEEP_SOURCES})
target_link_libraries(conclave_sweep PUBLIC conclave_options SQLiteCpp Boost::headers nlohmann_json::nlohmann_json)
conclave_compile_together(conclave_sweep)

file(GLOB EXPLORER_SOURCES CONFIGURE_DEPENDS src/explorer/*.cpp)
add_library(conclave_explorer OBJECT ${EXPLORER_SOURCES})
target_link_libraries(conclave_explorer PUBLIC conclave_options nlohmann_json::nlohmann_json)
conclave_compile_together(conclave_explorer)

file(GLOB CLI_SOURCES CONFIGURE_DEPENDS src/cli/*.cpp)
add_executable(conclave ${CLI_SOURCES})
target_compile_definitions(conclave PRIVATE CONCLAVE_VERSION="${PROJECT_VERSION}")
target_link_libraries(conclave PRIVATE conclave_core conclave_plain_components conclave_components conclave_scenario conclave_trace
                                       conclave_engine conclave_sweep conclave_explorer CLI11::CLI11)
# Those that are optimised alike share a precompiled header: that of the one whose macros all of them have.
foreach(target conclave_core conclave_scenario)
  target_precompile_headers(${target} PRIVATE <chrono> <fstream> <set> <sstream> <variant> <fmt/format.h> <nlohmann/json.hpp>)
endforeach()
target_precompile_headers(conclave_trace REUSE_FROM conclave_core)
target_precompile_headers(conclave_explorer REUSE_FROM conclave_core)
target_precompile_headers(conclave_sweep REUSE_FROM conclave_scenario)
target_precompile_headers(conclave REUSE_FROM conclave_scenario)
foreach(target conclave conclave_scenario conclave_sweep)
  target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:-O1>)  # no speed is needed here
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    target_compile_options(${target} PRIVATE -Wno-maybe-uninitialized)  # GCC 12 alarms falsely on std::string with -O1
  endif()
endforeach()
conclave_compile_together(conclave)
if(NOT CONCLAVE_SANITIZE)  # its library must be the first
  include(src/cmake/load_order.cmake)
  conclave_order_libraries(conclave)
endif()

include(src/cmake/ConclaveProgram.cmake)
include(src/cmake/library.cmake)
conclave_finds_files(conclave ${PROJECT_SOURCE_DIR})

if(PROJECT_IS_TOP_LEVEL)  # not as a part of somebody's project
  include(src/cmake/install.cmake)
  include(src/cmake/package.cmake)
  include(CTest)
  if(BUILD_TESTING)
    add_subdirectory(tests)
  endif()
endif()
if(CONCLAVE_FUZZ)
  add_subdirectory(tests/fuzz)
endif()
