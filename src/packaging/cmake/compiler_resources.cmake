# How the compiler uses the machine: it trades memory for time, and runs no more jobs than fit into the free memory.

# Huge pages for the compiler's heap. Without CCACHE_SLOPPINESS, ccache does not cache files that use precompiled headers.
# CCACHE_BASEDIR makes paths relative, so that another checkout finds the same objects.
# Without CCACHE_COMMENTS, a changed comment keeps the old precompiled header, whose `#pragma once` then misses that file.
option(CONCLAVE_CCACHE "Use ccache if it is installed" ON)
find_program(CCACHE_PROGRAM ccache)
if(NOT CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER env GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864)
  if(CONCLAVE_CCACHE AND CCACHE_PROGRAM AND PROJECT_IS_TOP_LEVEL)
    list(APPEND CMAKE_CXX_COMPILER_LAUNCHER CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime
         CCACHE_COMMENTS=1 CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} ${CCACHE_PROGRAM})
  endif()
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  add_compile_options(--param=ggc-min-heapsize=1048576)  # collects no garbage below 1 GiB
endif()

# Sets `result` to the free memory in MiB, within the limit of this container if it has one.
function(conclave_free_memory result)
  cmake_host_system_information(RESULT free QUERY AVAILABLE_PHYSICAL_MEMORY)
  foreach(file /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes)
    if(EXISTS ${file})
      file(STRINGS ${file} bytes REGEX "^[0-9]+$")
      if(bytes)
        math(EXPR limit "${bytes} >> 20")
        if(limit LESS free)
          set(free ${limit})
        endif()
      endif()
    endif()
  endforeach()
  set(${result} ${free} PARENT_SCOPE)
endfunction()

set(COMPILER_MIB 2300)  # the peak of the largest unit
conclave_free_memory(FREE_MIB)
math(EXPR COMPILERS "${FREE_MIB} / ${COMPILER_MIB}")
if(COMPILERS EQUAL 0)
  set(COMPILERS 1)
endif()
message(STATUS "${FREE_MIB} MiB of memory are free: compiling at most ${COMPILERS} units at once")
if(NOT CMAKE_JOB_POOL_COMPILE AND NOT CMAKE_JOB_POOLS)  # only Ninja has pools
  set_property(GLOBAL APPEND PROPERTY JOB_POOLS conclave_compilers=${COMPILERS})
  set(CMAKE_JOB_POOL_COMPILE conclave_compilers)
endif()
