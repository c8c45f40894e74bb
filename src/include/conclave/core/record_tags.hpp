// The tag of a kind of record stands for the kind on the wire, in fingerprints and in Record::as(). A kind whose type
// is in the namespace `conclave` has the hash of its name, and any other kind has the complement of that hash. So a
// user's kind can have the name of a built-in one.
#pragma once

#include <cstdint>
#include <string_view>
#include <type_traits>

// Inside the namespace `conclave`, a compiler may leave that namespace out of the name of a type.
namespace conclave_spelling {

template <class Kind>
constexpr bool is_in_conclave() {
  // GCC and Clang both end the signature with `Kind = TYPE]`. Under UBSan, find() is no constant expression in GCC.
  const char* rest = __PRETTY_FUNCTION__;
  while (*rest != '=') rest++;

  for (const char* wanted = "= conclave::"; *wanted != '\0'; wanted++, rest++)
    if (*rest != *wanted) return false;
  return true;
}

}  // namespace conclave_spelling

namespace conclave {

template <class Self>
struct RecordOf;

/// 32-bit FNV-1a of a kind's name.
constexpr std::uint32_t record_tag(std::string_view name) {
  std::uint32_t hash = 2166136261u;
  for (const char c : name) hash = (hash ^ static_cast<std::uint8_t>(c)) * 16777619u;
  return hash;
}

/// The tag of a kind that is declared outside the namespace `conclave`, or at run time.
constexpr std::uint32_t user_record_tag(std::string_view name) {
  return ~record_tag(name);
}

namespace codec {

/// Ends the program with a message if another type has claimed the tag.
bool claim_tag(std::uint32_t tag, std::string_view name);

template <class Kind>
inline constexpr std::uint32_t kTagOfType = conclave_spelling::is_in_conclave<Kind>() ? record_tag(Kind::kName)
                                                                                      : user_record_tag(Kind::kName);

/// A type claims its tag before main, even if a user's program only asks for it. Otherwise Record::as() would cast
/// the records of a namesake to it.
template <class Kind>
inline const bool kHasClaimedTag = claim_tag(kTagOfType<Kind>, Kind::kName);

template <class Self>
Self* self_of(const volatile RecordOf<Self>* record);

template <class Kind, class Self>
inline constexpr bool kKeepsName = std::string_view(Kind::kName) == Self::kName;
template <class Self>
inline constexpr bool kKeepsName<Self, Self> = true;

/// `const Kind` has the tag of `Kind`, and so has a derived type that keeps the name.
template <class Kind>
constexpr std::uint32_t tag_of_kind() {
  using Self = std::remove_pointer_t<decltype(codec::self_of(static_cast<Kind*>(nullptr)))>;
  using Named = std::conditional_t<kKeepsName<Kind, Self>, Self, std::remove_cv_t<Kind>>;
#ifndef CONCLAVE_OWN_BUILD  // Conclave's own kinds claim their tags where they are made, which compiles faster.
  static_cast<void>(&kHasClaimedTag<Named>);
#endif
  return kTagOfType<Named>;
}

}  // namespace codec

template <class Kind>
inline constexpr std::uint32_t kRecordTag = codec::tag_of_kind<Kind>();

}  // namespace conclave
