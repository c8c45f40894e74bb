# A user's test program, built against an installed Conclave by installed_test.py.
cmake_minimum_required(VERSION 3.22)
project(api_test CXX)
find_package(Conclave 0.1 REQUIRED)  # a project written for 0.1 still configures
find_package(doctest REQUIRED)
add_executable(api_test api_test.cpp)
target_link_libraries(api_test PRIVATE doctest::doctest)
conclave_link_library(api_test)
