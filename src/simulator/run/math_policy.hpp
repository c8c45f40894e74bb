// The policy for every call of Boost.Math.
#pragma once

#include <boost/math/policies/policy.hpp>

namespace conclave {

/// An overflow gives infinity instead of an exception. Before `main`, Boost.Math evaluates its functions for numbers
/// that only a full `long double` can hold. Valgrind computes those as `double`, so an exception would abort the
/// program.
using MathPolicy =
    boost::math::policies::policy<boost::math::policies::overflow_error<boost::math::policies::ignore_error>>;

}  // namespace conclave
