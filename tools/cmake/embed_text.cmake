# cmake -DINPUT=FILE -DOUTPUT=FILE -DHEADER=PATH -DFUNCTION=NAME -P embed_text.cmake
# Writes the C++ function that returns the text of a file.
file(READ ${INPUT} bytes HEX)
string(REGEX REPLACE ".." "0x\\0," bytes "${bytes}")
file(WRITE ${OUTPUT} "#include \"${HEADER}\"
std::string_view ${FUNCTION}() {
  static const unsigned char bytes[] = {${bytes}};
  return {reinterpret_cast<const char*>(bytes), sizeof bytes};
}
")
