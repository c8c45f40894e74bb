// A behaviour for all families can run a second instance for many purposes. One that does so to make a leader propose
// two values declares that beside its registration, and a run then says if no replica has met two.
#pragma once

#include <set>
#include <string_view>

namespace conclave {

class RivalInstances {
 public:
  /// Call it before main(), with a name that lasts as long as the program. Returns true.
  static bool declare(std::string_view behaviour) {
    behaviours().insert(behaviour);
    return true;
  }
  static bool are_declared_by(std::string_view behaviour) { return behaviours().contains(behaviour); }

 private:
  static std::set<std::string_view>& behaviours() {
    static std::set<std::string_view> names;
    return names;
  }
};

}  // namespace conclave
